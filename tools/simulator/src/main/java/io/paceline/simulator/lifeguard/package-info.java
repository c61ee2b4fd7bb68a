/**
 * The experiments of Dadgar, Phillips and Currey, "Lifeguard" (arXiv 1707.00788, section V), run on
 * the real engine. docs/explanation/scale.md has the results. Internal: not part of the API.
 */
@NullMarked
package io.paceline.simulator.lifeguard;

import org.jspecify.annotations.NullMarked;
