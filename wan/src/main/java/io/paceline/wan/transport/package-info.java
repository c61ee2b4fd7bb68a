/** The WAN transport: sockets, framing and TLS. It runs on the node's stream loop. */
@NullMarked
package io.paceline.wan.transport;

import org.jspecify.annotations.NullMarked;
