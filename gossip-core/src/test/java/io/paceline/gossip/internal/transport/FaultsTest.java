package io.paceline.gossip.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Promise;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FaultsTest {
  @Test
  void every_fault_is_counted_by_its_kind() {
    Faults faults = new Faults(NettyDriver.class);

    faults.count("one", "10.0.0.1:1", "");
    faults.count("two", "10.0.0.1:1", "");
    faults.count("two", "10.0.0.2:1", "");

    assertThat(faults.counts()).containsEntry("one", 1L).containsEntry("two", 2L).hasSize(2);
  }

  @Test
  void the_peer_of_a_logged_fault_is_named_without_a_slash_for_two_minutes() {
    Faults faults = new Faults(NettyDriver.class);
    faults.expect("expected");

    long before = System.nanoTime();
    faults.count("one", new InetSocketAddress("10.0.0.1", 1), "");
    faults.count("expected", "10.0.0.2:1", "");
    long after = System.nanoTime();

    assertThat(faults.recentPeer("one", before + TimeUnit.SECONDS.toNanos(119)))
        .contains("10.0.0.1:1");
    assertThat(faults.recentPeer("one", after + TimeUnit.SECONDS.toNanos(120))).isEmpty();
    assertThat(faults.recentPeer("expected", after)).isEmpty();
  }

  @Test
  void an_exception_message_cannot_forge_a_log_line() {
    Throwable thrown = new IllegalStateException("a\nWARN", new IOException("b\u001b[31m"));

    StringWriter log = new StringWriter();
    EscapedThrowable.of(thrown).printStackTrace(new PrintWriter(log));

    assertThat(log.toString())
        .contains("Throwable: java.lang.IllegalStateException: a?WARN")
        .contains("java.io.IOException: b?[31m")
        .contains("FaultsTest.an_exception_message")
        .doesNotContain("\u001b");
  }

  @Test
  @Promise("L1")
  void a_bug_is_counted_by_its_location() {
    Faults faults = new Faults(NettyDriver.class);

    faults.bug("engine", new IllegalStateException());
    faults.bug("engine", new IllegalStateException());

    assertThat(faults.counts()).containsEntry("bug: engine", 2L);
  }

  @Test
  @Promise({"T7", "L1", "L7"})
  void new_faults_of_a_kind_are_logged_immediately_and_then_every_ten_seconds() {
    Faults.Kind kind = new Faults.Kind();
    long start = Long.MAX_VALUE - 1;

    assertThat(reported(kind, 1, start)).isEqualTo(1);
    assertThat(reported(kind, 5, start + 9_999_999_999L)).isZero();
    assertThat(reported(kind, 1, start + 10_000_000_000L)).isEqualTo(6);
  }

  @Test
  void a_fault_that_lasts_is_logged_once_and_does_not_hide_that_of_another_host() {
    Faults.Kind kind = new Faults.Kind();
    int lines = 0;
    for (int second = 0; second < 3_600; second++) {
      kind.increment();
      lines += kind.toReport("a", TimeUnit.SECONDS.toNanos(second)) > 0 ? 1 : 0;
    }

    assertThat(lines).isOne();
    assertThat(kind.toReport("b", TimeUnit.HOURS.toNanos(1))).isPositive();
  }

  /**
   * Records {@code more} additional faults and returns the count that would be logged at the given
   * time.
   */
  private static long reported(Faults.Kind kind, int more, long nowNanos) {
    for (int i = 0; i < more; i++) {
      kind.increment();
    }
    return kind.toReport(/* problem= */ nowNanos, nowNanos);
  }
}
