/** Tables and statistics for the simulator's experiments. Internal: not part of the API. */
@NullMarked
package io.paceline.simulator.report;

import org.jspecify.annotations.NullMarked;
