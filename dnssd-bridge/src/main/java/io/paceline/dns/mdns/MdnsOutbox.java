package io.paceline.dns.mdns;

/** The output of an {@link MdnsResponder}. Sending never blocks or throws; it may drop a packet. */
interface MdnsOutbox {
  /** Returns the largest packet that the link can carry without fragmentation. */
  int packetBytesMax();

  /** Sends a packet to the multicast group of each address family on the link. */
  void multicast(byte[] packet);

  /** Responds to a source in one of the link's subnets. */
  void unicast(PacketSource to, byte[] packet);
}
