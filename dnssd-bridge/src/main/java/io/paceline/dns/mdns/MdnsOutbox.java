package io.paceline.dns.mdns;

/** The output of an {@link MdnsResponder}. Sending never blocks or throws; it may drop a packet. */
interface MdnsOutbox {
  /** Returns the largest packet that the link can carry without fragmentation. */
  int packetBytesMax();

  /** Sends to the group of each address family that the link has. */
  void multicast(byte[] packet);

  /** Responds to a source in one of the link's subnets. */
  void unicast(PacketSource to, byte[] packet);
}
