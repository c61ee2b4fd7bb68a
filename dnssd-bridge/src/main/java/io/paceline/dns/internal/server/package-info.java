/**
 * The event loops and the UDP and TCP sockets. Start with {@link
 * io.paceline.dns.internal.server.UnicastServer}.
 */
@NullMarked
package io.paceline.dns.internal.server;

import org.jspecify.annotations.NullMarked;
