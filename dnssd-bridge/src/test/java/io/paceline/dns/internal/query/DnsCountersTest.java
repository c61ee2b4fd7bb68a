package io.paceline.dns.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DnsCountersTest {
  @Test
  void counts_every_failure_and_logs_one_a_minute() {
    DnsCounters counters = new DnsCounters();

    assertThat(counters.countFailure(0)).isTrue();
    assertThat(counters.countFailure(TimeUnit.SECONDS.toNanos(59))).isFalse();
    assertThat(counters.countFailure(TimeUnit.SECONDS.toNanos(61))).isTrue();
    assertThat(counters.failures.sum()).isEqualTo(3);
  }
}
