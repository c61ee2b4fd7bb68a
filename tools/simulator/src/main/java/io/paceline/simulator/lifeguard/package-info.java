/**
 * Reproduces the experiments from "Lifeguard" by Dadgar, Phillips and Currey (arXiv 1707.00788) on
 * the real engine. See docs/benchmarks.md for the results. Internal: not part of the API.
 */
@NullMarked
package io.paceline.simulator.lifeguard;

import org.jspecify.annotations.NullMarked;
