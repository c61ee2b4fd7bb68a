package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import io.paceline.catalog.ServiceInstance;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Queries one member's DNS server for services registered on another member. */
class GossipCatalogDnsTest {
  private static final long TIMEOUT_SECONDS = 20;

  private static DefaultGossipNode start(String name) throws Exception {
    var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return DefaultGossipNode.start(
        GossipConfig.local(name).leaveTimeout(Duration.ZERO).bind(bind).build());
  }

  private static ServiceInstance web(int port) {
    return ServiceInstance.builder("web").port(port).build();
  }

  @Test
  void response_reflects_a_change_when_its_event_is_delivered() throws Exception {
    try (DefaultGossipNode owner = start("owner");
        DefaultGossipNode queried = start("queried")) {
      // A failed join is retried automatically.
      queried.join(List.of(NetUtil.toSocketAddressString(owner.address())));
      Awaitility.await()
          .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
          .until(() -> queried.members().size() == 2 && owner.members().size() == 2);
      queried.catalog().ready().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      var server = new WireExchange(DnsConfig.builder().node("queried").build(), queried.catalog());
      BlockingQueue<Message> responses = new ArrayBlockingQueue<>(16);
      queried.catalog().watch("web", view -> responses.add(resolve(server)), Runnable::run);
      assertThat(next(responses).getRcode()).as("before").isEqualTo(Rcode.NXDOMAIN);
      for (int port = 1_001; port <= 1_005; port++) {
        owner.registry().registerAsync(web(port)).join();
        assertThat(ports(next(responses))).containsExactly(port);
      }
      owner.registry().deregister("web").join();
      assertThat(next(responses).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    }
  }

  private static Message resolve(WireExchange server) {
    return server.tcp(WireExchange.query("web.service.consul", Type.SRV));
  }

  private static Message next(BlockingQueue<Message> responses) throws InterruptedException {
    Message response = responses.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(response).as("a change that does not come").isNotNull();
    return java.util.Objects.requireNonNull(response);
  }

  private static List<Integer> ports(Message response) {
    return response.getSection(Section.ANSWER).stream()
        .map(r -> ((SRVRecord) r).getPort())
        .toList();
  }
}
