package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import io.paceline.gossip.internal.swim.SuspicionEvent;
import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/**
 * Tests how an agent and a Java member detect {@code kill -9} of a real process. The times are
 * printed, not asserted; {@code -Dcrash.kills=N} takes more samples.
 */
@Interop // starts processes
class KilledApplicationTest {
  private static final int KILLS = Integer.getInteger("crash.kills", 1);

  @Test
  void crash_detection_removes_a_killed_application_from_java_dns_and_http() throws Exception {
    try (Peer agent = Peer.start("agent", List.of());
        Paceline caller =
            Paceline.builder().node("caller").bind("127.0.0.1:0").join(agent.gossip()).start()) {
      agent.register("web", 8081);
      SrvQuery dns = new SrvQuery(agent.dns(), "web.service.consul");
      Callable<List<Boolean>> shown =
          () ->
              List.of(
                  caller.catalog().lookup("web").entries().size() > 1,
                  dns.ports().contains(8082),
                  get(agent, "/v1/health/service/web?passing").contains("8082"));
      for (int i = 0; i < KILLS; i++) {
        String name = "app-" + i;
        try (DemoApplication application = DemoApplication.start(name, agent.gossip(), 8082, "/")) {
          until(() -> !shown.call().contains(false) && dns.ports().size() == 2);
          int watches = i + 1;
          until(() -> watchesOpened(agent) >= watches && watchesOpened(caller) >= watches);
          long killedNanos = System.nanoTime();
          application.kill();
          until(() -> !shown.call().contains(true));
          System.out.println(
              "hidden after " + (System.nanoTime() - killedNanos) / 1_000_000 + " ms");
        }
        assertThat(PacelineInternals.runtime(caller).gossipNode().suspicionHistory(name).join())
            .extracting(SuspicionEvent::kind)
            .contains(SuspicionEvent.Kind.CRASHED);
        assertThat(get(agent, "/v1/paceline/why/" + name)).containsIgnoringCase("crashed");
      }
    }
  }

  /** The agent also watches the caller. */
  private static long watchesOpened(Peer agent) throws IOException {
    return get(agent, "/metrics")
        .lines()
        .filter(line -> line.contains("watches_opened"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))) - 1)
        .sum();
  }

  private static long watchesOpened(Paceline member) {
    return member.gossip().orElseThrow().metrics().join().stream()
        .filter(metric -> metric.tags().containsValue("watches_opened"))
        .mapToLong(metric -> metric.value())
        .sum();
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInSameThread().pollInterval(Duration.ofMillis(3)).until(condition);
  }

  private static String get(Peer agent, String path) throws IOException {
    try (InputStream body = URI.create("http://" + agent.http() + path).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
