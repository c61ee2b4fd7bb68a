package io.paceline.dns;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.paceline.validation.RequiredLibraries;
import javax.jmdns.JmDNS;
import org.xbill.DNS.Name;

/** The libraries that the DNS server and multicast DNS need. */
final class DnsLibraries {
  private DnsLibraries() {}

  static void requireForServer() {
    RequiredLibraries.of("the DNS server")
        .require("io.netty", "netty-common", () -> NetUtil.class)
        .require("io.netty", "netty-buffer", () -> ByteBuf.class)
        .require("io.netty", "netty-transport", () -> Channel.class)
        .require("io.netty", "netty-handler", () -> SslHandler.class)
        .require("io.netty", "netty-transport-native-unix-common", () -> UnixChannel.class)
        .require("io.netty", "netty-transport-classes-epoll", () -> Epoll.class)
        .require("dnsjava", "dnsjava", () -> Name.class);
    RequiredLibraries.requireHostResolver();
  }

  static void requireForMulticast() {
    RequiredLibraries.of("multicast DNS")
        .require("dnsjava", "dnsjava", () -> Name.class)
        .require("org.jmdns", "jmdns", () -> JmDNS.class);
  }
}
