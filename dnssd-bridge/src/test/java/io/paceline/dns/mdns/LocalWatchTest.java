package io.paceline.dns.mdns;

import static io.paceline.testing.fakes.FakeDatacenters.web;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.testing.fakes.FakeDatacenters;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LocalWatchTest {
  @Test
  void reports_local_changes_during_a_failover_and_no_others() {
    FakeDatacenters world = new FakeDatacenters();
    AtomicInteger changes = new AtomicInteger();
    world.catalog.watchAll(new LocalWatch(List.of("web"), changes::incrementAndGet), Runnable::run);

    world.put("dc2", web(HealthStatus.PASSING)).put("dc1", ServiceInstance.builder("db").port(0));
    assertThat(changes).hasValue(1);

    world.put("dc1", web(HealthStatus.WARNING));
    assertThat(changes).hasValue(2);
  }
}
