/**
 * Sockets for the engine of links: the WAN port, its frames and TLS, on the stream loop of the
 * node.
 */
@NullMarked
package io.paceline.wan.transport;

import org.jspecify.annotations.NullMarked;
