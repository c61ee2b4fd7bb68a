package io.paceline.dns.internal.mdns;

import io.netty.util.NetUtil;
import io.paceline.common.internal.validation.DisplayText;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mDNS sockets for a single interface. They share port 5353 with other responders. Not
 * thread-safe.
 */
final class LinkSockets implements MdnsOutbox, AutoCloseable {
  /*
   * Java reports neither the destination nor the interface of a datagram, and RFC 6762 section 11
   * needs both. So they are inferred from the socket: 1. One socket per family is bound to the
   * group, and receives only this interface's multicast. 2. One socket per address receives direct
   * queries, and sends.
   */
  private static final Logger log = LoggerFactory.getLogger(LinkSockets.class);

  private static final byte[] GROUP_IPV4 =
      NetUtil.createByteArrayFromIpAddressString("224.0.0.251");
  private static final byte[] GROUP_IPV6 = NetUtil.createByteArrayFromIpAddressString("ff02::fb");

  private static final boolean IS_WINDOWS = System.getProperty("os.name").startsWith("Windows");

  private static final int HOP_LIMIT = 255;
  private static final int ETHERNET_MTU = 1_500;
  private static final int IPV6_AND_UDP_HEADER_BYTES = 48;
  private static final int BUFFER_BYTES = 1 << 20;

  /** The read limit per wake-up, which keeps a packet flood from starving the timers. */
  private static final int MAX_READS = 256;

  private final Selector selector;
  private final BiConsumer<PacketSource, byte[]> receiver;
  private final ByteBuffer buffer = ByteBuffer.allocate(MdnsMessage.MAX_BYTES);

  private final List<DatagramChannel> channels = new ArrayList<>();
  private final Map<LinkAddress, DatagramChannel> byAddress = new LinkedHashMap<>();
  private final Map<InetSocketAddress, DatagramChannel> senderByGroup = new LinkedHashMap<>();
  private int index;
  private int mtu = ETHERNET_MTU;

  /**
   * Creates the socket set. The selector's owner must run each ready key's attachment to deliver
   * packets to the receiver.
   */
  LinkSockets(Selector selector, BiConsumer<PacketSource, byte[]> receiver) {
    this.selector = selector;
    this.receiver = receiver;
  }

  /** Returns the bound addresses, or an empty list while the interface is unusable. */
  List<LinkAddress> addresses() {
    return List.copyOf(byAddress.keySet());
  }

  /**
   * Binds to the interface's current addresses and returns whether they changed. An IPv6 address
   * cannot be bound during duplicate address detection, so it is picked up by a later call.
   *
   * @throws IOException if no address can be used
   */
  boolean track(NetworkInterface device) throws IOException {
    List<LinkAddress> wanted = LinkAddress.of(device);
    if (device.getIndex() != index || !wanted.containsAll(byAddress.keySet())) {
      close();
    }
    index = device.getIndex();
    mtu = device.getMTU() > 0 ? Math.min(ETHERNET_MTU, device.getMTU()) : ETHERNET_MTU;

    int before = byAddress.size();
    IOException failure = null;
    for (LinkAddress address : wanted) {
      int opened = channels.size();
      try {
        if (!byAddress.containsKey(address)) {
          add(device, address);
        }
      } catch (IOException e) {
        log.debug(
            "could not use {} for mDNS; retrying: {}",
            DisplayText.of(address.address()),
            e.toString());
        closeAll(channels.subList(opened, channels.size()));
        failure = e;
      }
    }
    if (byAddress.isEmpty()) {
      throw failure != null ? failure : new SocketException("the interface has no address");
    }
    return byAddress.size() > before;
  }

  private void add(NetworkInterface device, LinkAddress linkAddress) throws IOException {
    InetAddress address = linkAddress.address();
    DatagramChannel sender = open(address);
    sender.setOption(StandardSocketOptions.IP_MULTICAST_IF, device);
    sender.setOption(StandardSocketOptions.IP_MULTICAST_TTL, HOP_LIMIT);
    sender.setOption(StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES);
    sender.bind(new InetSocketAddress(address, MdnsMessage.PORT));

    InetSocketAddress destination = group(address, index);
    InetAddress group = destination.getAddress();
    if (!senderByGroup.containsKey(destination)) {
      DatagramChannel listener = open(group);
      listener.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
      // Windows cannot bind a multicast address.
      listener.bind(IS_WINDOWS ? new InetSocketAddress(MdnsMessage.PORT) : destination);
      listener.join(group, device);
      senderByGroup.put(destination, sender);
    }
    byAddress.put(linkAddress, sender);
  }

  /**
   * Returns the mDNS multicast group for the address's family, scoped to the given interface index.
   */
  static InetSocketAddress group(InetAddress address, int index) throws IOException {
    InetAddress group =
        address instanceof Inet4Address
            ? InetAddress.getByAddress(GROUP_IPV4)
            : Inet6Address.getByAddress(null, GROUP_IPV6, index);
    return new InetSocketAddress(group, MdnsMessage.PORT);
  }

  /** Opens an unbound socket for a local address or a multicast group. */
  private DatagramChannel open(InetAddress address) throws IOException {
    boolean ipv4 = address instanceof Inet4Address;
    DatagramChannel channel =
        DatagramChannel.open(ipv4 ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
    channels.add(channel);
    channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
    channel.configureBlocking(false);
    channel.register(selector, SelectionKey.OP_READ, (Runnable) () -> read(channel, address));
    return channel;
  }

  private void read(DatagramChannel channel, InetAddress destination) {
    try {
      for (int i = 0; i < MAX_READS; i++) {
        if (!(channel.receive(buffer.clear()) instanceof InetSocketAddress from)) {
          return;
        }
        byte[] packet = Arrays.copyOf(buffer.array(), buffer.position());
        receiver.accept(source(from, destination), packet);
      }
    } catch (IOException e) {
      log.debug("could not receive an mDNS packet: {}", e.toString());
    }
  }

  private PacketSource source(InetSocketAddress from, InetAddress destination) {
    boolean direct = !destination.isMulticastAddress();
    for (LinkAddress linkAddress : byAddress.keySet()) {
      if (linkAddress.subnetContains(from.getAddress().getAddress())) {
        return new PacketSource(from, direct ? destination : linkAddress.address(), direct);
      }
    }
    return new PacketSource(from, null, direct);
  }

  @Override
  public int maxPacketBytes() {
    return mtu - IPV6_AND_UDP_HEADER_BYTES;
  }

  @Override
  public void multicast(byte[] packet) {
    senderByGroup.forEach((group, channel) -> send(channel, packet, group));
  }

  @Override
  public void unicast(PacketSource to, byte[] packet) {
    byAddress.forEach(
        (linkAddress, channel) -> {
          if (linkAddress.address().equals(to.local())) {
            send(channel, packet, to.address());
          }
        });
  }

  private static void send(DatagramChannel channel, byte[] packet, InetSocketAddress to) {
    try {
      channel.send(ByteBuffer.wrap(packet), to);
    } catch (IOException e) {
      log.debug("could not send an mDNS packet to {}: {}", DisplayText.of(to), e.toString());
    }
  }

  /** Closes all sockets; {@link #track} opens them again. */
  @Override
  public void close() {
    closeAll(channels);
    byAddress.clear();
    senderByGroup.clear();
  }

  private static void closeAll(List<DatagramChannel> channels) {
    for (DatagramChannel channel : channels) {
      try {
        channel.close();
      } catch (IOException e) {
        log.debug("could not close an mDNS socket", e);
      }
    }
    channels.clear();
  }
}
