/**
 * Netty-based sockets for the gossip engine. One event loop owns the engine and the listening
 * sockets, and a second one handles stream I/O and decoding.
 */
@NullMarked
package io.paceline.gossip.internal.transport;

import org.jspecify.annotations.NullMarked;
