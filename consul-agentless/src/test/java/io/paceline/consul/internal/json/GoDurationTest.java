package io.paceline.consul.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class GoDurationTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "-0, 0",
    "+7s, 7000000000",
    "-1m30s, -90000000000",
    "3.333333333s, 3333333333",
    "1.9999999999s, 1999999999",
    "7.s, 7000000000",
    ".25s, 250000000",
    "1.5h, 5400000000000",
    "10m0s, 600000000000",
    "1ns1us1ms, 1001001",
    "2µs, 2000",
    "2μs, 2000",
    "5000000000ns, 5000000000",
    "2562047h47m16.854775807s, 9223372036854775807",
    "-2562047h47m16.854775808s, -9223372036854775808"
  })
  void accepts_what_go_accepts(String text, long nanos) {
    assertThat(GoDuration.parseSigned(text)).contains(Duration.ofNanos(nanos));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "-",
        "5",
        "00",
        "s",
        ".s",
        "1s5",
        "1d",
        "1S",
        "1 s",
        " 1s",
        "1e3s",
        "1..2s",
        "--1s",
        "1m-1s",
        "2562047h47m16.854775808s",
        "99999999999999999999h"
      })
  void rejects_what_go_rejects(String text) {
    assertThat(GoDuration.parseSigned(text)).isEmpty();
  }

  @Test
  void an_unsigned_duration_must_not_be_negative() {
    assertThat(GoDuration.parse("-1ns")).isEmpty();
    assertThat(GoDuration.parse("+1ns")).contains(Duration.ofNanos(1));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 999_999, 3_333_333_333L, Long.MAX_VALUE})
  void reads_what_it_writes(long nanos) {
    Duration duration = Duration.ofNanos(nanos);
    assertThat(GoDuration.parse(GoDuration.text(duration))).contains(duration);
  }
}
