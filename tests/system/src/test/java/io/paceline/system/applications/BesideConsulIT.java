package io.paceline.system.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.util.stream.Stream;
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
  private static final String CONSUL = "spring.cloud.consul.discovery.";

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

  @Test
  void the_query_tags_apply_to_the_instances_of_both_registries() throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev()) {
      SampleProcess staging = start(consul, "paceline.enabled=false", CONSUL + "tags=staging");
      SampleProcess old = start(consul, "paceline.enabled=false", CONSUL + "tags=prod");
      staging.awaitInstances("orders", staging, old);
      SampleProcess moved =
          start(
              consul,
              "paceline.bind=127.0.0.1:0",
              CONSUL + "tags=prod",
              CONSUL + "default-query-tag=prod");
      moved.awaitInstances("orders", old, moved);

      try (SteadyCalls calls = new SteadyCalls(moved, "orders")) {
        assertThat(calls.next(30)).containsOnly(old.port(), moved.port());
      }
    }
  }

  private SampleProcess start(ConsulProcess consul, String... properties) throws IOException {
    Stream<String> common =
        Stream.of(
            "spring.cloud.consul.port=" + consul.http().split(":")[1],
            CONSUL + "hostname=localhost",
            CONSUL + "query-passing=true",
            CONSUL + "health-check-interval=1s");
    String[] all = Stream.concat(common, Stream.of(properties)).toArray(String[]::new);
    return launcher.spring("consul,paceline", "orders", Ports.free(), all);
  }
}
