/**
 * The protocol invariants that every simulation checks. Each checker sees only what a user could
 * see: messages, engine events and views.
 */
@NullMarked
package io.paceline.simulator.check;

import org.jspecify.annotations.NullMarked;
