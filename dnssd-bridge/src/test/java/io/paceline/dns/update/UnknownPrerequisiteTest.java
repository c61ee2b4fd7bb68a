package io.paceline.dns.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.snapshot.Cause;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.UpdateConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Updates while the catalog is not current. */
class UnknownPrerequisiteTest {
  private static final String ADD = "add a._web._tcp SRV 0 1 80 host.example.";

  @Test
  void prerequisite_is_neither_met_nor_unmet_but_a_plain_update_is_applied() throws IOException {
    FakeSource catalog = new FakeSource();
    catalog.freshness(Cause.UNAVAILABLE.unknown("no seed has answered"));
    try (var server =
        new UpdatableServer(
            GossipConfig.local("n1"),
            UpdateConfig.builder(),
            DnsConfig.builder(),
            node -> catalog.front())) {
      assertThat(server.update("absent a._web._tcp; " + ADD)).isEqualTo("SERVFAIL");
      assertThat(server.update("present a._web._tcp; " + ADD)).isEqualTo("SERVFAIL");
      assertThat(server.registrations()).isEmpty();

      server.apply(ADD);
      assertThat(server.registrations()).hasSize(1);
    }
  }
}
