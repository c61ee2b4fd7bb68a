/**
 * Implements the wire format: msgpack, compound messages, compression, checksums, encryption and
 * labels. This package does not depend on sockets or the engine. Invalid input causes a {@link
 * io.paceline.gossip.internal.wire.WireFormatException}, and all sender-controlled sizes are
 * bounded by {@link io.paceline.gossip.internal.wire.WireLimits}.
 */
@NullMarked
package io.paceline.gossip.internal.wire;

import org.jspecify.annotations.NullMarked;
