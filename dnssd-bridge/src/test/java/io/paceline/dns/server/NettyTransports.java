package io.paceline.dns.server;

import java.util.List;

/** The kinds of sockets that tests run a server with. */
public final class NettyTransports {
  private NettyTransports() {}

  public static List<NettyTransport> all() {
    return NettyTransport.available();
  }
}
