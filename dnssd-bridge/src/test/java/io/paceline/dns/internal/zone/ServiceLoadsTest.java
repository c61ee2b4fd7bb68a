package io.paceline.dns.internal.zone;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.snapshot.Cause;
import io.paceline.testing.fakes.FakeSource;
import org.junit.jupiter.api.Test;

class ServiceLoadsTest {
  @Test
  void query_is_answered_again_if_its_service_arrived_after_its_snapshot() {
    FakeSource source = new FakeSource().freshness(Cause.UNAVAILABLE.unknown("no response"));
    ServiceLoads loads = new ServiceLoads(source.serviceCatalog());
    loads.start("web", /* needed= */ true);
    assertThat(loads.takePending()).isNull();

    source.freshness(Freshness.CURRENT);
    loads.start("web", /* needed= */ true);
    assertThat(loads.takePending()).isCompleted();
  }
}
