/** The {@code scale} command: convergence, detection and cost by cluster size. */
@NullMarked
package io.paceline.simulator.scale;

import org.jspecify.annotations.NullMarked;
