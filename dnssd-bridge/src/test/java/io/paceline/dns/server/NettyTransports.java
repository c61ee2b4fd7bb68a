package io.paceline.dns.server;

import io.paceline.testing.Suite;
import java.util.List;
import java.util.stream.Stream;

/** The kinds of sockets that tests run a server with. */
public final class NettyTransports {
  private NettyTransports() {}

  public static List<NettyTransport> all() {
    return NettyTransport.available();
  }

  /** NIO in the portable suite, epoll in the other. */
  public static Stream<NettyTransport> ofSuite() {
    return Suite.cases(
        all().stream().filter(each -> !each.isEpoll()).toList(),
        all().stream().filter(NettyTransport::isEpoll).toList());
  }
}
