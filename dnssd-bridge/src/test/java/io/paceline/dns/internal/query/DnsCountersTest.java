package io.paceline.dns.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DnsCountersTest {
  @Test
  void counts_every_failure_and_logs_each_kind_once() {
    DnsCounters counters = new DnsCounters();
    Error bug = new AssertionError();

    assertThat(counters.countFailure(bug, 0)).isTrue();
    assertThat(counters.countFailure(bug, TimeUnit.MINUTES.toNanos(2))).isFalse();
    assertThat(counters.countFailure(new IllegalStateException(), TimeUnit.MINUTES.toNanos(2)))
        .isTrue();
    assertThat(counters.failures.sum()).isEqualTo(3);
  }

  @Test
  void one_connection_limit_does_not_hide_another() {
    DnsCounters counters = new DnsCounters();

    assertThat(counters.mayLogConnectionLimit("idle connections", 0)).isTrue();
    assertThat(counters.mayLogConnectionLimit("idle connections", 1)).isFalse();
    assertThat(counters.mayLogConnectionLimit("busy connections", 2)).isTrue();
  }
}
