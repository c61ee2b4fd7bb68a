package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests what Spring Boot prints when the application cannot start. */
@ExtendWith(OutputCaptureExtension.class)
class StartupFailureAnalyzerTest {
  @ImportAutoConfiguration({
    PacelineAutoConfiguration.class,
    PacelineRegistrationAutoConfiguration.class
  })
  static class App {}

  @ParameterizedTest
  @CsvSource({
    "paceline.bind=10.0.0.1:x, paceline.bind: address \"10.0.0.1:x\", Correct",
    "paceline.bind=0.0.0.0:0, paceline.key-file, Correct",
    "paceline.join=203.0.113.1, set paceline.bind, Correct",
    "paceline.data-dir=pom.xml, pom.xml, paceline.data-dir",
    "paceline.dc=a.b, paceline.dc: , Correct",
    "paceline.consul.max-stale=1m, paceline.consul.max-stale needs paceline.consul, Correct",
    "spring.config.import=consul:, names Consul, spring-cloud-starter-consul-config",
    "paceline.registration.port=70000, 70000, paceline.registration"
  })
  void names_the_problem_and_the_property_to_change(
      String property, String description, String action, CapturedOutput output) {
    failToStart(property);
    assertThat(output).containsSubsequence("Description:", description, "Action:", action);
  }

  @Test
  void names_a_missing_tls_file(CapturedOutput output) {
    failToStart("paceline.consul=127.0.0.1:1", "paceline.consul.ca-file=no-ca.pem");
    assertThat(output).containsSubsequence("Description:", "no-ca.pem", "Action:", "files");
  }

  @ParameterizedTest
  @ValueSource(strings = {"paceline.bind", "paceline.dns"})
  void a_configured_port_that_is_in_use_is_not_replaced(String property, CapturedOutput output)
      throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + taken.getLocalPort();
      failToStart(property + "=" + address);
      assertThat(output)
          .containsSubsequence("Description:", address, "Action:", property, "free port");
    }
  }

  @Test
  void a_malformed_key_is_not_printed(CapturedOutput output) {
    failToStart("paceline.key=se-cret!");
    assertThat(output)
        .containsSubsequence("Description:", "paceline.key")
        .doesNotContain("se-cret");
  }

  private static void failToStart(String... properties) {
    String[] arguments = Stream.of(properties).map("--"::concat).toArray(String[]::new);
    SpringApplicationBuilder application =
        new SpringApplicationBuilder(App.class)
            .web(WebApplicationType.NONE)
            .properties("paceline.bind=127.0.0.1:0", "paceline.profile=local");
    assertThatRuntimeException().isThrownBy(() -> application.run(arguments).close());
  }
}
