/**
 * Changes the production engine from the outside, so that the engine needs no simulator-specific
 * switches. This package injects deliberate bugs, removes mechanisms for experiments, and gives
 * access to private state.
 */
@NullMarked
package io.paceline.simulator.mutation;

import org.jspecify.annotations.NullMarked;
