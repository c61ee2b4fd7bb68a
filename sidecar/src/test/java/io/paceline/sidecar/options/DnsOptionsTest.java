package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.paceline.dns.DnsConfig;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.sidecar.cli.Agents;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsOptionsTest {

  @Test
  void defaults_are_those_of_the_server() throws IOException {
    DnsConfig settings = settings("");
    assertThat(PeerAddress.of(settings.bind())).hasToString("127.0.0.1:8600");
    assertThat(settings.domain()).isEqualTo("consul.");
    assertThat(settings.alternativeDomains()).isEmpty();
    assertThat(settings.allowStale()).isTrue();
    assertThat(settings.maxStale()).isEqualTo(Duration.ofDays(3_650));
    assertThat(settings).isEqualTo(DnsConfig.builder().build());
  }

  @Test
  void every_option_is_applied() throws IOException {
    DnsConfig settings =
        settings(
            "--dns-domain corp,consul --dns-only-passing --dns-node-ttl 1m"
                + " --dns-service-ttl web=10s,db*=1h --dns-service-ttl *=5s"
                + " --dns-allow-stale false --dns-max-stale 30s"
                + " --dns-recursor 10.0.0.1,10.0.0.2:5353 --dns-recursor ::1"
                + " --dns-recursor [::1] --dns-recursor [::1]:54"
                + " --dns-record-limit 0 --dns-negative-ttl 3s"
                + " --dns-near --dns-rate-limit 50 --dns-txt-keys path,app-*");
    assertThat(settings.domain()).isEqualTo("corp.");
    assertThat(settings.alternativeDomains()).containsExactly("consul.");
    assertThat(settings.nodeTtl()).isEqualTo(Duration.ofMinutes(1));
    assertThat(settings.serviceTtls())
        .containsExactly(
            entry("web", Duration.ofSeconds(10)),
            entry("db*", Duration.ofHours(1)),
            entry("*", Duration.ofSeconds(5)));
    assertThat(settings.allowStale()).isFalse();
    assertThat(settings.maxStale()).isEqualTo(Duration.ofSeconds(30));
    assertThat(settings.recursors())
        .containsExactly("10.0.0.1", "10.0.0.2:5353", "::1", "[::1]", "[::1]:54");
    assertThat(settings.near()).isTrue();
    assertThat(settings.onlyPassing()).isTrue();
    assertThat(settings.rateLimit()).isEqualTo(50);
    assertThat(settings.recordLimit()).isZero();
    assertThat(settings.txtKeys()).containsExactly("path", "app-*");
    assertThat(settings.negativeTtl()).isEqualTo(Duration.ofSeconds(3));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --dns-node-ttl 5                      | --dns-node-ttl must be a time like 30s
          --dns-node-ttl 999999h                | node TTL
          --dns-service-ttl web                 | --dns-service-ttl must be KEY=VALUE
          --dns-service-ttl web=x               | --dns-service-ttl must be a time like 30s
          --dns-service-ttl w=1s,w=2s           | --dns-service-ttl w is given twice
          --dns-service-ttl w*b=1s              | must have * at its end only
          --dns-allow-stale maybe               | --dns-allow-stale must be true or false
          --dns-recursor 10.0.0.256             | --dns-recursor: address "10.0.0.256" cannot
          --dns-recursor 10.0.0.1:0             | port must be 1 to 65535
          --dns-record-limit 9999999          | --dns-record-limit must be a number
          --dns-rate-limit many                 | --dns-rate-limit must be a number
          --dns-record-limit all            | --dns-record-limit must be a number
          --dns-negative-ttl never              | --dns-negative-ttl must be a time like 30s
          """)
  void usage_errors_name_the_option_and_the_value(String line, String reason) {
    assertThat(Agents.error(2, line)).contains(reason);
  }

  @Test
  void usage_error_that_only_the_server_sees_is_found_before_anything_is_bound() {
    assertThat(Agents.error(2, "--dns-domain consul,consul"))
        .contains("zone consul. is configured twice");
  }

  @Test
  void stale_data_is_served_unless_it_comes_from_consistent_reads() throws IOException {
    String consistent = "--consul c --consul-consistency consistent";
    assertThat(settings(consistent).allowStale()).isFalse();
    assertThat(settings(consistent + " --catalog-source gossip").allowStale()).isTrue();
  }

  private static DnsConfig settings(String line) throws IOException {
    return Agents.member(line).dns().orElseThrow();
  }
}
