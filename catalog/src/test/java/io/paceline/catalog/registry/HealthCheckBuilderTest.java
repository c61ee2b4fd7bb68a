package io.paceline.catalog.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Verifies that the health check builder validates its settings and builds immutable checks. */
class HealthCheckBuilderTest {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final HealthCheck callback = HealthCheck.callback(() -> CheckResult.PASSING).build();

  @Test
  void settings_out_of_range_are_refused_with_the_rule() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().interval(Duration.ofMillis(99)).build())
        .withMessageContaining("100 ms");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().timeout(Duration.ZERO).build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().jitterPercent(51).build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().failuresBeforeCritical(0).build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().successesBeforePassing(1_001).build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().deregisterAfter(Duration.ZERO).build());
    assertThatIllegalArgumentException().isThrownBy(() -> callback.toBuilder().id("").build());
    assertThatIllegalArgumentException().isThrownBy(() -> HealthCheck.tcp("localhost", 0).build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> HealthCheck.http("file:///etc/passwd").build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> HealthCheck.grpc("localhost", 1, "x".repeat(256)).build());
  }

  @Test
  void builders_do_not_change_a_check_that_was_built() {
    HealthCheck.Builder builder = HealthCheck.ttl(INTERVAL).id("a");
    HealthCheck check = builder.build();
    builder.id("b");
    assertThat(check.toBuilder().id("c").build().interval()).isEqualTo(INTERVAL);
    assertThat(check.id()).isEqualTo("a");
  }

  @Test
  void neither_method_nor_headers_can_add_lines_to_a_request() {
    assertThatThrownBy(() -> HealthCheck.http("http://a/").request("GET /\r\n", "").build())
        .hasMessageContaining("invalid HTTP method");
    assertThatThrownBy(() -> HealthCheck.http("http://a/", Map.of("A: b\nC", "d")).build())
        .hasMessageContaining("invalid HTTP header name");
    assertThatThrownBy(() -> HealthCheck.http("http://a/", Map.of("A", "b\nC: d")).build())
        .hasMessageContaining("control characters");
  }

  @Test
  void the_error_for_an_unescaped_password_does_not_quote_it() {
    assertThatThrownBy(() -> HealthCheck.http("http://user:secret/1@localhost/").build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("secret");
  }

  @Test
  void the_definition_keeps_what_a_probe_needs() {
    HealthCheck.Tls tls = HealthCheck.Tls.UNVERIFIED.serverName("shop");
    for (HealthCheck.Builder builder :
        List.of(
            HealthCheck.http("https://a/", Map.of("A", "b"))
                .request("PUT", "c")
                .followRedirects(true)
                .tls(tls),
            HealthCheck.tcp("a", 1).tls(tls),
            HealthCheck.udp("a", 1),
            HealthCheck.grpc("a", 1, "orders").tls(HealthCheck.Tls.VERIFIED),
            HealthCheck.h2ping("a", 1))) {
      HealthCheck check = builder.build();
      assertThat(HealthCheck.of(check.definition().orElseThrow()).source())
          .isEqualTo(check.source());
    }
  }
}
