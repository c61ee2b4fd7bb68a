/**
 * The {@code scale} command, which measures convergence, failure detection and cost at different
 * cluster sizes.
 */
@NullMarked
package io.paceline.simulator.scale;

import org.jspecify.annotations.NullMarked;
