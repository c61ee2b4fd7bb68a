package io.paceline.dns;

import io.paceline.testing.Suite;
import java.util.List;
import java.util.stream.Stream;

/** The kinds of sockets that tests run a server with. */
final class NettyTransports {
  private NettyTransports() {}

  static List<NettyTransport> all() {
    return NettyTransport.available();
  }

  /** NIO in the portable suite, epoll in the other. */
  static Stream<NettyTransport> ofSuite() {
    return Suite.cases(
        all().stream().filter(each -> !each.isEpoll()).toList(),
        all().stream().filter(NettyTransport::isEpoll).toList());
  }
}
