package io.paceline.dns.internal.zone;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.testing.fakes.FakeSource;
import org.junit.jupiter.api.Test;

class PendingLoadsTest {
  @Test
  void query_is_answered_again_if_its_service_arrived_after_its_snapshot() {
    FakeSource source =
        new FakeSource().freshness(FreshnessCause.UNAVAILABLE.unknown("no response"));
    PendingLoads loads = new PendingLoads(source.serviceCatalog());
    loads.start("web", /* needed= */ true);
    assertThat(loads.takePending()).isNull();

    source.freshness(Freshness.CURRENT);
    loads.start("web", /* needed= */ true);
    assertThat(loads.takePending()).isCompleted();
  }
}
