package io.paceline.probes;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http2.Http2Frame;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.paceline.validation.RequiredLibraries;

/** The libraries that probes need. */
final class ProbeLibraries {
  private ProbeLibraries() {}

  static void require() {
    RequiredLibraries.of("health checking")
        .require("io.netty", "netty-common", () -> NetUtil.class)
        .require("io.netty", "netty-buffer", () -> ByteBuf.class)
        .require("io.netty", "netty-transport", () -> Channel.class)
        .require("io.netty", "netty-handler", () -> SslHandler.class)
        .require("io.netty", "netty-codec-http", () -> HttpRequest.class)
        .require("io.netty", "netty-codec-http2", () -> Http2Frame.class);
  }
}
