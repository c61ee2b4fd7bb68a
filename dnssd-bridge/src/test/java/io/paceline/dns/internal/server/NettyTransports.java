package io.paceline.dns.internal.server;

import java.util.List;

/** The Netty transports that the server is tested with. */
public final class NettyTransports {
  private NettyTransports() {}

  public static List<NettyTransport> all() {
    return NettyTransport.available();
  }
}
