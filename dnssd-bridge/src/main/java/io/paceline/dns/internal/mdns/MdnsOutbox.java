package io.paceline.dns.internal.mdns;

/**
 * Sends packets on behalf of an {@link MdnsResponder}. Sending never blocks or throws, but packets
 * may be dropped.
 */
interface MdnsOutbox {
  /** Returns the largest packet that the link can carry without fragmentation. */
  int maxPacketBytes();

  /** Sends a packet to the multicast group of each address family on the link. */
  void multicast(byte[] packet);

  /** Sends a unicast response to a host in one of the link's subnets. */
  void unicast(PacketSource to, byte[] packet);
}
