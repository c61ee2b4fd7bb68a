package io.paceline.gossip.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.serf.Vivaldi;
import io.paceline.testing.DelayingUdpProxy;
import io.paceline.testing.Extended;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that two Serf agents and a distant Paceline node build one coordinate system together. The
 * node advertises the address of a proxy, which delays both the pings and the acks that it
 * receives.
 *
 * <p>The agents are next to each other. If all members were equally far apart, Vivaldi could stay
 * in a local minimum for minutes, as it also does among Serf agents alone.
 */
@Extended
@Timeout(300)
final class CoordinateInteropTest {
  private static final int ROUND_TRIP_MILLIS = 50;
  private static final Pattern SERF_RTT = Pattern.compile("rtt: ([0-9.]+) ms");

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void both_implementations_estimate_the_round_trip_within_20_percent(
      RealProgram serf, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
    try (DelayingUdpProxy proxy = new DelayingUdpProxy(Duration.ofMillis(ROUND_TRIP_MILLIS));
        MixedCluster cluster = new MixedCluster(serf, folder)) {
      SerfAgent first = cluster.agent("first");
      SerfAgent second = cluster.agent("second");
      second.join(first.seed());
      DefaultGossipNode node =
          cluster.node(
              "node",
              config ->
                  config
                      .bind(DelayingUdpProxy.END, proxy.port())
                      .advertise(DelayingUdpProxy.BEGIN, proxy.port())
                      .join(first.seed()));

      // The estimates must stay in range, not just pass through it while they converge.
      await()
          .atMost(Duration.ofMinutes(4))
          .during(Duration.ofSeconds(5))
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> assertConverged(node, List.of(first, second)));
    }
  }

  private static void assertConverged(DefaultGossipNode node, List<SerfAgent> agents)
      throws IOException {
    for (SerfAgent agent : agents) {
      double ours =
          Vivaldi.rtt(node.coordinates().join(), "node", agent.name())
              .map(rtt -> rtt.toNanos() / 1e6)
              .orElse(Double.NaN);
      assertThat(ours)
          .as("the node's estimate for %s", agent.name())
          .isCloseTo(ROUND_TRIP_MILLIS, withinPercentage(20));
      assertThat(serfRttMillis(agent))
          .as("serf rtt at %s", agent.name())
          .isCloseTo(ROUND_TRIP_MILLIS, withinPercentage(20));
    }
    // The agents would find the right distance even from a node that never updated its coordinate.
    assertThat(node.coordinates().join())
        .hasEntrySatisfying("node", own -> assertThat(own.error()).isLessThan(0.2));
  }

  /** Returns the agent's estimate of its round trip to the node, or NaN if it has none yet. */
  private static double serfRttMillis(SerfAgent agent) throws IOException {
    Matcher output = SERF_RTT.matcher(agent.run("rtt", "node", agent.name()).text());
    return output.find() ? Double.parseDouble(output.group(1)) : Double.NaN;
  }
}
