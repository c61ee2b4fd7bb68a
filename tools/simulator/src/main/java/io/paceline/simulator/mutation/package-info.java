/**
 * Patches the production engine externally so that it needs no simulator-specific switches. This
 * package injects deliberate bugs, removes mechanisms for experiments, and exposes private state.
 */
@NullMarked
package io.paceline.simulator.mutation;

import org.jspecify.annotations.NullMarked;
