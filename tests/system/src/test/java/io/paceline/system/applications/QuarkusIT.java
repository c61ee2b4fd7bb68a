package io.paceline.system.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests packaged Quarkus applications, both as embedded members and as clients of an agent. */
@Extended
@Tag("applications")
class QuarkusIT {
  private static final Pattern LISTENING = Pattern.compile("Listening on: http://[^:]+:(\\d+)");
  private static final String ANY_PORT = "paceline.bind=127.0.0.1:0";

  @AutoClose private final SampleLauncher launcher = new SampleLauncher();

  @Test
  void applications_register_call_each_other_and_stop_without_a_failed_call() throws Exception {
    RunningAgent agent = launcher.agent();
    String seed = agent.gossip();
    // Setting a shutdown timeout makes Quarkus reject new requests early in its shutdown.
    SampleProcess member =
        start("orders", ANY_PORT, "paceline.join=" + seed, "quarkus.shutdown.timeout=10s");
    SampleProcess guest =
        start(
            "orders",
            "paceline.agent=" + agent.url(""),
            "quarkus.stork.shop.service-discovery.type=paceline");
    SampleProcess shop =
        start(
            "shop",
            ANY_PORT,
            "paceline.join=" + seed,
            "quarkus.stork.orders.service-discovery.type=paceline",
            "quarkus.stork.alias.service-discovery.type=paceline",
            "quarkus.stork.alias.service-discovery.application=orders",
            "quarkus.stork.random.service-discovery.type=paceline",
            "quarkus.stork.random.service-discovery.application=orders",
            "quarkus.stork.random.load-balancer.type=random");
    shop.awaitInstances("alias", member, guest);
    assertThat(guest.get("/gossip")).isEqualTo("false");
    guest.process().await("a call to the shop", () -> guest.call("shop") == shop.port());

    for (String name : List.of("orders", "alias", "random")) {
      for (SampleProcess instance : List.of(member, guest)) {
        shop.await("a call to " + instance.port(), () -> shop.call(name) == instance.port());
      }
    }

    try (SteadyCalls byName = new SteadyCalls(shop, "orders");
        SteadyCalls byAlias = new SteadyCalls(shop, "alias");
        SteadyCalls atRandom = new SteadyCalls(shop, "random")) {
      List<SteadyCalls> all = List.of(byName, byAlias, atRandom);
      all.forEach(calls -> calls.next(1));
      member.stop();
      assertThat(shop.instances("alias")).containsExactly(guest.port());
      all.forEach(calls -> assertThat(calls.next(5)).containsOnly(guest.port()));
      all.forEach(calls -> assertThat(calls.failures()).isEmpty());
    }

    guest.process().kill();
    shop.awaitInstances("alias");
    assertThatIOException().isThrownBy(() -> shop.call("orders"));
  }

  @Test
  void an_invalid_property_fails_the_start_with_its_name() throws Exception {
    ChildProcess process = launcher.quarkus("orders", "paceline.profile=fast");
    assertThat(process.awaitExit()).isNotZero();
    assertThat(process.output()).contains("IllegalArgumentException: paceline.profile");
  }

  private SampleProcess start(String service, String... properties) throws IOException {
    ChildProcess process = launcher.quarkus(service, properties).awaitOutput("Installed features");
    String port = LISTENING.matcher(process.output()).results().findFirst().orElseThrow().group(1);
    return new SampleProcess(process, Integer.parseInt(port));
  }
}
