package io.paceline.consul.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.consul.proxy.ForwardedRequest;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulCatalogConfig;
import io.paceline.consul.settings.RegistrationConfig;
import java.nio.file.Path;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class ConfigBuildersTest {
  @Test
  void wrong_setting_is_rejected_by_name() {
    RegistrationConfig registration = RegistrationConfig.of("a", "10.0.0.1");
    rejects("wildcard", () -> RegistrationConfig.of("a", "::"));
    rejects("prefix", registration.toBuilder().prefix("A")::build);
    rejects("sessionTtl (0 s)", registration.toBuilder().sessionTtl(Duration.ZERO)::build);
    rejects("expectedProcesses (0)", registration.toBuilder().expectedProcesses(0)::build);
    rejects("server", ClientConfig::of);
    rejects("bodyBytesMax (1)", ClientConfig.builder("a").bodyBytesMax(1)::build);
    rejects(
        "blockingQueryWait (1 h)",
        ClientConfig.builder("a").blockingQueryWait(Duration.ofHours(1))::build);
    rejects("idle (0 s)", ConsulCatalogConfig.builder().idle(Duration.ZERO)::build);
    rejects("keyFile", ConsulTls.builder().certificateFile(Path.of("client.pem"))::build);
    rejects("/v1/", () -> ForwardedRequest.builder("GET", "/ui"));
  }

  @Test
  void each_timeout_is_set_independently() {
    ClientConfig config =
        ClientConfig.builder("a")
            .connectTimeout(Duration.ofSeconds(3))
            .requestTimeout(Duration.ofSeconds(4))
            .blockingQueryWait(Duration.ofSeconds(5))
            .build();
    assertThat(config.connectTimeout()).hasSeconds(3);
    assertThat(config.requestTimeout()).hasSeconds(4);
    assertThat(config.blockingQueryWait()).hasSeconds(5);
  }

  private static void rejects(String message, ThrowingCallable call) {
    assertThatIllegalArgumentException().isThrownBy(call).withMessageContaining(message);
  }
}
