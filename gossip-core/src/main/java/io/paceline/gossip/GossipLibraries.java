package io.paceline.gossip;

import com.google.re2j.Pattern;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.paceline.validation.RequiredLibraries;

/** The libraries that a node needs. */
final class GossipLibraries {
  private GossipLibraries() {}

  static void require() {
    RequiredLibraries.of("gossip")
        .require("io.netty", "netty-common", () -> NetUtil.class)
        .require("io.netty", "netty-buffer", () -> ByteBuf.class)
        .require("io.netty", "netty-transport", () -> Channel.class)
        .require("io.netty", "netty-handler", () -> SslHandler.class)
        .require("io.netty", "netty-transport-native-unix-common", () -> UnixChannel.class)
        .require("io.netty", "netty-transport-classes-epoll", () -> Epoll.class)
        .require("com.google.re2j", "re2j", () -> Pattern.class);
  }
}
