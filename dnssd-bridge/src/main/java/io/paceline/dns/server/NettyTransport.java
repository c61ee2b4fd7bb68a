package io.paceline.dns.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Function;

/**
 * The kind of sockets to use: Linux's epoll where its native library loads, the JDK's NIO
 * elsewhere. With epoll and JNA, datagrams bypass Netty.
 *
 * @param io drives an event loop
 * @param datagram makes UDP sockets for an address. A dual-stack socket costs a conversion of each
 *     IPv4 address, so it is made for the wildcard only, which needs it
 * @param client makes connecting TCP sockets
 * @param server makes listening TCP sockets
 * @param isEpoll whether several sockets may share a port, and read many datagrams by one call
 * @param isBatched whether UDP is read and written by {@link BatchedUdpHandler}
 */
public record NettyTransport(
    IoHandlerFactory io,
    Function<InetAddress, ChannelFactory<? extends Channel>> datagram,
    ChannelFactory<? extends Channel> client,
    ChannelFactory<? extends Channel> server,
    boolean isEpoll,
    boolean isBatched) {

  public static NettyTransport best() {
    return available().get(0);
  }

  /** The available transports, the best first. */
  static List<NettyTransport> available() {
    if (!Epoll.isAvailable()) {
      return List.of(nio());
    }
    return LinuxCalls.areAvailable()
        ? List.of(epoll(true), epoll(false), nio())
        : List.of(epoll(false), nio());
  }

  private static NettyTransport epoll(boolean isBatched) {
    return new NettyTransport(
        EpollIoHandler.newFactory(),
        NettyTransport::epollDatagram,
        EpollSocketChannel::new,
        EpollServerSocketChannel::new,
        true,
        isBatched);
  }

  private static NettyTransport nio() {
    return new NettyTransport(
        NioIoHandler.newFactory(),
        address -> NioDatagramChannel::new,
        NioSocketChannel::new,
        NioServerSocketChannel::new,
        false,
        false);
  }

  private static ChannelFactory<? extends Channel> epollDatagram(InetAddress address) {
    boolean four = address instanceof Inet4Address && !address.isAnyLocalAddress();
    return four
        ? () -> new EpollDatagramChannel(SocketProtocolFamily.INET)
        : EpollDatagramChannel::new;
  }
}
