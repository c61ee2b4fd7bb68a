package io.paceline.sidecar.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogFloodFilterTest {
  private final List<String> reports = new ArrayList<>();
  private long nowNanos;
  private final LogFloodFilter filter =
      new LogFloodFilter(() -> nowNanos, (logger, lines) -> reports.add(logger + " " + lines));

  @Test
  @Promise("L10")
  void a_flood_is_throttled_and_reported_without_silencing_other_loggers() {
    assertThat(passed("members", LogFloodFilter.BURST + 100)).isEqualTo(LogFloodFilter.BURST);
    assertThat(passed("dns", 1)).isOne();

    nowNanos += Duration.ofSeconds(11).toNanos();
    assertThat(passed("members", 100)).isEqualTo(55);
    assertThat(reports).containsExactly("members 1", "members 101");
  }

  @Test
  @Promise("L10")
  void a_flood_cannot_hide_a_change_from_the_audit_log() {
    assertThat(passed("ClientAuditLog", 5_000)).isEqualTo(5_000);
  }

  private long passed(String logger, int lines) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName(logger);
    event.setLevel(Level.INFO);
    return IntStream.range(0, lines).filter(i -> filter.decide(event) != FilterReply.DENY).count();
  }
}
