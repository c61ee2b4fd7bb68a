package io.paceline.system.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Ports;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a Spring application with both the Consul and Paceline starters against a real Consul
 * server.
 */
@Extended
@Tag("applications")
class BesideConsulIT {
  @AutoClose private final SampleLauncher launcher = new SampleLauncher();

  @Test
  void registers_in_both_and_calls_each_instance_of_both() throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev()) {
      SampleProcess old = start(consul, "paceline.enabled=false");
      SampleProcess moved = start(consul, "paceline.bind=127.0.0.1:0");
      old.awaitInstances("orders", old, moved);
      moved.awaitInstances("orders", old, moved);
      assertThat(consul.get("/v1/catalog/service/orders")).containsOnlyOnce("paceline-process");

      moved.setStatus("OUT_OF_SERVICE");
      old.awaitInstances("orders", old);
      moved.awaitInstances("orders", old);
      moved.setStatus("UP");
      old.awaitInstances("orders", old, moved);

      try (SteadyCalls calls = new SteadyCalls(moved, "orders")) {
        consul.kill();
        moved.process().awaitOutput("could not read orders from another registry");
        assertThat(calls.next(30)).contains(old.port(), moved.port());
        assertThat(calls.failures()).isEmpty();
      }

      // Neither registry will report this crash.
      old.process().kill();
      // A load-balanced RestTemplate retries a refused GET, but not a POST.
      for (int i = 0; i < 10; i++) {
        assertThat(moved.get("/read/orders")).asInt().isEqualTo(moved.port());
      }
    }
  }

  private SampleProcess start(ConsulProcess consul, String property) throws IOException {
    return launcher.spring(
        "consul,paceline",
        "orders",
        Ports.free(),
        "spring.cloud.consul.port=" + consul.http().split(":")[1],
        "spring.cloud.consul.discovery.hostname=localhost",
        "spring.cloud.consul.discovery.query-passing=true",
        "spring.cloud.consul.discovery.health-check-interval=1s",
        property);
  }
}
