/**
 * The event loops and the UDP and TCP sockets. Start with {@link
 * io.paceline.dns.server.UnicastServer}.
 */
@NullMarked
package io.paceline.dns.server;

import org.jspecify.annotations.NullMarked;
