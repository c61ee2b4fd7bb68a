/**
 * Changes the production engine from the outside, so that it needs no switches for the simulator:
 * deliberate bugs, experiments that remove a mechanism, and access to private state.
 */
@NullMarked
package io.paceline.simulator.mutation;

import org.jspecify.annotations.NullMarked;
