package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.slf4j.event.Level.INFO;
import static org.slf4j.event.Level.WARN;

import io.paceline.gossip.internal.engine.EngineEvent.SeedTried;
import io.paceline.gossip.internal.engine.SeedKind;
import io.paceline.gossip.internal.message.PeerAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

class SeedLoggerTest {
  private static final PeerAddress ADDRESS = new PeerAddress(InetAddress.getLoopbackAddress(), 1);

  private final Queue<SubstituteLoggingEvent> lines = new ArrayDeque<>();
  private long nowNanos;
  private final SeedLogger log =
      new SeedLogger(
          new EventRecordingLogger(new SubstituteLogger("seeds", lines, false), lines),
          () -> nowNanos);

  @BeforeEach
  void addSeed() {
    log.add(Map.of("seed", SeedKind.LIST));
  }

  @Test
  void last_error_of_a_seed_is_reported_until_the_seed_is_reached() {
    log.onUnresolved("seed");
    log.onTried(new SeedTried("seed", ADDRESS, Optional.of("no answer"), 0));
    assertThat(log.failures()).containsExactly("could not join 127.0.0.1:1: no answer");

    log.onTried(new SeedTried("seed", ADDRESS, Optional.empty(), 0));
    assertThat(log.failures()).isEmpty();
  }

  @Test
  void failure_is_a_warning_once_it_has_outlasted_the_caches_of_dns() {
    for (int attempt = 0; attempt < 30; attempt++) {
      log.onUnresolved("seed");
      nowNanos += Duration.ofSeconds(5).toNanos();
    }
    assertThat(lines).extracting(SubstituteLoggingEvent::getLevel).containsExactly(INFO, WARN);
  }

  @Test
  void shared_seed_that_leads_to_no_peer_is_logged_with_the_cause() {
    log.add(Map.of("mdns", SeedKind.SHARED_LIST));
    log.onTried(new SeedTried("mdns", ADDRESS, Optional.of("no route to host"), 0));

    assertThat(lines)
        .map(line -> MessageFormatter.basicArrayFormat(line.getMessage(), line.getArgumentArray()))
        .singleElement()
        .asString()
        .endsWith(": no route to host")
        .doesNotContain("key");
  }

  @Test
  void former_address_of_a_seed_that_leads_to_a_peer_is_no_warning() {
    for (int attempt = 0; attempt < 30; attempt++) {
      log.onTried(new SeedTried("seed", ADDRESS, Optional.empty(), 0));
      log.onTried(new SeedTried("seed", ADDRESS, Optional.of("no route to host"), 0));
      nowNanos += Duration.ofSeconds(15).toNanos();
    }
    assertThat(lines).extracting(SubstituteLoggingEvent::getLevel).containsOnly(INFO);
  }
}
