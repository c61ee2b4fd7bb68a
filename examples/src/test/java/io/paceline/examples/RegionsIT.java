package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.MarkdownPage;
import io.paceline.testing.RealProgram;
import io.paceline.testing.RoutedNetwork;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/guide/calls.md in three regions. Each region is a network namespace with three
 * members: an agent, and the two applications of {@link RegionalShop}. A round trip takes 80 ms
 * between eu and us, 160 ms between eu and ap, and 200 ms between us and ap. Needs root.
 */
@Extended
@Tag("faults")
class RegionsIT {
  private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
  private static final int MEMBERS = 9;

  private final Path directory;
  private final Path keyFile;
  private final RoutedNetwork network = new RoutedNetwork();
  private final Region eu = new Region("eu", 20);
  private final Region us = new Region("us", 60);
  private final Region ap = new Region("ap", 140);
  private final List<Region> regions = List.of(eu, us, ap);

  RegionsIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
    this.directory = directory;
    keyFile = Secrets.write(directory.resolve("key"), KEY);
  }

  /** The steps share one cluster, because it takes a while to start. */
  @Test
  void callers_stay_in_their_region_fail_over_and_outlast_a_partition() throws IOException {
    try (network) {
      for (Region region : regions) {
        region.startAgent();
        region.start("shop");
      }
      ChildProcess ordersInEu = eu.start("orders");
      us.start("orders");
      ap.start("orders");
      eu.register("billing");
      awaitOneCluster();
      patiently()
          .untilAsserted(() -> assertThat(ap.addresses("billing")).containsExactly(eu.address()));
      awaitLocalTraffic();

      failOverAndReturn(ordersInEu);
      isolateAndMerge();
    }
  }

  private void failOverAndReturn(ChildProcess ordersInEu) throws IOException {
    ordersInEu.kill();
    assertThat(eu.callOrders()).as("no call fails").isSubsetOf("us", "ap");
    patiently()
        .untilAsserted(
            () ->
                assertThat(eu.addresses("orders"))
                    .as("the next nearest")
                    .containsExactly(us.address()));
    assertThat(eu.callOrders()).isSubsetOf("us", "ap");
    us.assertLocalTraffic();
    ap.assertLocalTraffic();

    ordersInEu.startAgain();
    awaitOneCluster();
    awaitLocalTraffic();
  }

  private void isolateAndMerge() throws IOException {
    List<String> partition = RoutedNetwork.silence(ap.host);
    network.add(partition);
    withLocalTrafficUntil(() -> ap.dig("billing").contains("SERVFAIL"));
    withLocalTrafficUntil(
        () -> eu.aliveMembers() == 6 && us.aliveMembers() == 6 && ap.aliveMembers() == 3);
    assertThat(ap.dig("nothing")).contains("NXDOMAIN");
    withLocalTrafficUntil(() -> ap.dig("billing").contains("NXDOMAIN"));
    eu.register("mail");
    ap.register("search");
    withLocalTrafficUntil(
        () -> us.addresses("mail").contains(eu.address()) && us.dig("search").contains("NXDOMAIN"));
    assertThat(ap.addresses("search")).containsExactly(ap.address());

    network.remove(partition);
    for (Region region : regions) {
      withLocalTrafficUntil(
          () ->
              region.aliveMembers() == MEMBERS
                  && region.addresses("mail").contains(eu.address())
                  && region.addresses("search").contains(ap.address())
                  && region.addresses("billing").contains(eu.address()));
    }
  }

  private void awaitOneCluster() {
    for (Region region : regions) {
      patiently().untilAsserted(() -> assertThat(region.aliveMembers()).isEqualTo(MEMBERS));
    }
  }

  /** Waits until the round-trip estimates have settled, so that all traffic stays local. */
  private void awaitLocalTraffic() {
    patiently().during(Duration.ofSeconds(10)).untilAsserted(this::assertLocalTraffic);
  }

  /** Waits for a condition, and fails at once if a request fails or leaves its region meanwhile. */
  private void withLocalTrafficUntil(ChildProcess.Condition condition) {
    patiently()
        .until(
            () -> {
              assertLocalTraffic();
              return condition.holds();
            });
  }

  private void assertLocalTraffic() throws IOException {
    for (Region region : regions) {
      region.assertLocalTraffic();
    }
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(500));
  }

  private final class Region {
    final String name;
    final RoutedNetwork.Host host;

    /**
     * @param roundTripMillis the distance to the router. Those of two regions add up
     */
    Region(String name, int roundTripMillis) throws IOException {
      this.name = name;
      host = network.addHost(Duration.ofMillis(roundTripMillis));
    }

    String address() {
      return host.address();
    }

    void startAgent() throws IOException {
      String line = MarkdownPage.read("docs/guide/calls.md").block("1. Form one cluster", "sh");
      for (Region region : regions) {
        line = line.replace(region.name + ".example.com", region.address());
      }
      line = line.replace("/var/lib/paceline", "none");
      List<String> words =
          List.of(line.strip().replace("/etc/paceline/key", keyFile.toString()).split(" ", -1));
      List<String> command = new ArrayList<>(PacelineJar.program());
      command.addAll(words.subList(1, words.size()));
      command.add("--node=agent-" + name);
      launch("agent", command);
    }

    ChildProcess start(String application) throws IOException {
      String seeds = String.join(",", regions.stream().map(Region::address).toList());
      return launch(
          application,
          List.of(
              IsolatedHost.java(RegionalShop.class, application, name, keyFile.toString(), seeds)));
    }

    private ChildProcess launch(String program, List<String> command) throws IOException {
      Path log = directory.resolve(program + "-" + name + ".log");
      return host.namespace().start(command, log).awaitOutput(" is up");
    }

    void assertLocalTraffic() throws IOException {
      assertThat(callOrders()).as("Java in %s", name).containsExactly(name);
      assertThat(addresses("orders")).as("DNS in %s", name).containsExactly(address());
    }

    /** Returns the regions that answered this region's shop, and any failures. */
    List<String> callOrders() throws IOException {
      return List.of(curl("http://127.0.0.1:" + RegionalShop.SHOP_PORT).split(" ", -1));
    }

    void register(String service) throws IOException {
      String definition = "{\"Name\": \"" + service + "\", \"Port\": 80}";
      assertThat(curl("-XPUT", "-d", definition, "http://127.0.0.1:8500/v1/agent/service/register"))
          .isEmpty();
    }

    long aliveMembers() throws IOException {
      return curl("http://127.0.0.1:8500/v1/agent/members?pretty")
          .lines()
          .filter(line -> line.contains("\"Status\": 1"))
          .count();
    }

    List<String> addresses(String service) throws IOException {
      return dig(service, "+short").lines().toList();
    }

    String dig(String service) throws IOException {
      return dig(service, "+noshort");
    }

    private String dig(String service, String format) throws IOException {
      String dig = RealProgram.DIG.path().toString();
      return host.namespace()
          .run(dig, "@127.0.0.1", "-p", "8600", format, service + ".service.consul");
    }

    private String curl(String... arguments) throws IOException {
      List<String> command =
          new ArrayList<>(List.of(RealProgram.CURL.path().toString(), "-fsS", "--noproxy", "*"));
      command.addAll(List.of(arguments));
      return host.namespace().run(command.toArray(String[]::new));
    }
  }
}
