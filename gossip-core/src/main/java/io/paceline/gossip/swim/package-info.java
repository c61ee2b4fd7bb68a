/**
 * The SWIM engine with Lifeguard's extensions, compatible with memberlist. It has no I/O of its
 * own: no clock, no socket, no thread, no randomness. One thread owns an engine.
 */
@NullMarked
package io.paceline.gossip.swim;

import org.jspecify.annotations.NullMarked;
