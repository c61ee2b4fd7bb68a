/**
 * Encodes and decodes messages: msgpack, compound, compression, checksum, encryption, label. It is
 * independent of sockets and the engine. Invalid input causes a {@link
 * io.paceline.gossip.wire.WireFormatException}; every size that a sender controls is bounded by
 * {@link io.paceline.gossip.wire.WireLimits}.
 */
@NullMarked
package io.paceline.gossip.wire;

import org.jspecify.annotations.NullMarked;
