/**
 * Sockets for the gossip engine, on Netty: one event loop that owns the engine and listens, and a
 * second one that carries and decodes the streams.
 */
@NullMarked
package io.paceline.gossip.transport;

import org.jspecify.annotations.NullMarked;
