package io.paceline.dns.mdns;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Where a packet came from.
 *
 * @param local the address from which to send a unicast response; null if the sender is in none of
 *     the link's subnets
 * @param direct whether the packet was sent to this host instead of the multicast group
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
