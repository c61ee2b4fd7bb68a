package io.paceline.dns.internal.mdns;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a packet.
 *
 * @param local the local address to send a unicast response from, or null if the sender is not in
 *     any of the link's subnets
 * @param direct whether the packet was sent to this host rather than to the multicast group
 */
record PacketSource(InetSocketAddress address, @Nullable InetAddress local, boolean direct) {
  boolean isInSubnet() {
    return local != null;
  }

  /** Returns whether the sender is a conventional resolver (RFC 6762 section 6.7). */
  boolean isLegacy() {
    return address.getPort() != MdnsMessage.PORT;
  }
}
