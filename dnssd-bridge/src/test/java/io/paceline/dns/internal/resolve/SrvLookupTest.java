package io.paceline.dns.internal.resolve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.dns.DnsServer;
import io.paceline.dns.LoopbackDns;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Name;

class SrvLookupTest {
  private static final Name FAILING = Name.fromConstantString("_gossip._tcp.broken.test.");
  private static final Name MISSING = Name.fromConstantString("_other._tcp.service.consul.");
  private static final Name WORKING = Name.fromConstantString("_gossip._tcp.service.consul.");

  @Test
  void a_failing_search_domain_is_reported_only_if_no_other_has_targets() throws Exception {
    try (InMemoryCatalog catalog = InMemoryCatalog.create();
        DnsServer server = DnsServer.start(LoopbackDns.config("127.0.0.1").build(), catalog)) {
      catalog.register("gossip", 7946);
      var lookup = new SrvLookup("_gossip._tcp", Optional.empty());
      var servers = List.of(server.address());

      assertThat(lookup.search(servers, List.of(FAILING, MISSING, WORKING)))
          .containsExactly(HostAndPort.of("127.0.0.1", 7946));
      assertThatIOException()
          .isThrownBy(() -> lookup.search(servers, List.of(FAILING, MISSING)))
          .withMessageContaining("broken.test");
    }
  }
}
