package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.settings.UnsafeBindException;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.TestCa;
import io.paceline.wan.config.WanConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WanOptionsTest {
  private static WanConfig settings(String gossip, String options) throws IOException {
    return Agents.member("--allow-unencrypted --bind " + gossip + " " + options)
        .wan()
        .orElseThrow();
  }

  @Test
  void sharing_needs_no_certificate() throws IOException {
    WanConfig config =
        settings(
            "192.0.2.1",
            "--wan-export web,tag:public --wan-import db --wan-failover dc3,dc2 --wan-stale-time 1h"
                + " --wan-datacenters Old");

    assertThat(config.exports()).containsExactly("web", "tag:public");
    assertThat(config.imports()).containsExactly("db");
    assertThat(config.failoverOrder()).containsExactly("dc3", "dc2");
    assertThat(config.datacenters()).containsExactly("Old");
    assertThat(config.staleTime()).contains(Duration.ofHours(1));
    assertThat(config.isCandidate()).isFalse();
  }

  @Test
  void candidate_needs_the_list_of_datacenters_which_on_loopback_is_enough() throws IOException {
    assertThat(Agents.error(2, "--wan-join 127.0.0.1")).contains("needs --wan-datacenters");
    assertThat(settings("127.0.0.1", "--wan-datacenters dc2").isCandidate()).isTrue();
    assertThat(settings("127.0.0.1", "--wan-export web").isCandidate()).isFalse();
  }

  @Test
  void link_beyond_loopback_needs_tls() {
    assertThatThrownBy(() -> settings("192.0.2.1", "--wan-join far"))
        .isInstanceOf(UnsafeBindException.class)
        .hasMessageContaining("--wan-cert-file");
  }

  @Test
  void gateway_options_reach_the_configuration(@TempDir Path directory) throws IOException {
    TestCa ca = new TestCa(directory, "ca");
    TestCa.Issued issued = ca.issue("gateway.dc1.paceline");
    String tls =
        "--wan-datacenters dc2 --wan-ca-file %s --wan-cert-file %s --wan-key-file %s"
            .formatted(ca.file(), issued.certificate(), issued.key());

    WanConfig config =
        settings(
            "192.0.2.1", tls + " --wan-verify-names --wan-join-only --wan-advertise 2001:db8::1");

    assertThat(config.verifyNames()).isTrue();
    assertThat(config.joinOnly()).isTrue();
    assertThat(config.advertise()).get().hasToString("[2001:db8::1]:8302");
  }

  @ParameterizedTest
  @CsvSource({
    "--wan-join, far:x",
    "--wan-export, 'a,,b'",
    "--wan-stale-time, 1s",
    "--wan-stale-time, soon",
    "--wan-ca-file, ca.pem",
    "--wan-verify-names, --wan-export=web",
    "--wan-advertise, far:x"
  })
  void error_names_the_option(String option, String value) {
    assertThat(Agents.error(2, option + " " + value)).startsWith(option);
  }
}
