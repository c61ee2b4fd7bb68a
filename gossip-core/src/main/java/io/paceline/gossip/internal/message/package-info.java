/**
 * Records that represent memberlist and Serf messages, independent of encoding and transport.
 * Sequence numbers, incarnations and query IDs are unsigned 32-bit values held in a {@code long};
 * Lamport times are unsigned 64-bit values.
 */
@NullMarked
package io.paceline.gossip.internal.message;

import org.jspecify.annotations.NullMarked;
