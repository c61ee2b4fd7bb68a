package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that the packaged agent waits for the address of an interface that it listens on. */
@Interop
class LateAddressIT {
  @AutoClose private final IsolatedHost host = new IsolatedHost();
  @AutoClose private final IsolatedHost router = new IsolatedHost();

  LateAddressIT() throws IOException {
    host.connect(router, "eth0");
  }

  private ChildProcess waitingAgent(String options) throws IOException {
    List<String> words = List.of(("agent --node a " + options).split(" "));
    return host.start(PacelineJar.command(words).command().toArray(String[]::new))
        .awaitOutput("in " + words.get(3) + " has no address yet");
  }

  @ParameterizedTest
  @CsvSource({
    "--dns eth0:53, DNS 10.99.0.1:53",
    "--http eth0 --http-anonymous read --allow-unencrypted, HTTP 10.99.0.1:8500",
    "--metrics 10.99.0.0/24, metrics 10.99.0.1:9946"
  })
  void listens_once_the_address_arrives(String options, String banner) throws IOException {
    ChildProcess agent = waitingAgent(options);
    host.ip("address add 10.99.0.1/24 dev eth0");
    assertThat(agent.awaitOutput(" is up: ").output()).contains(banner);
  }

  @Test
  void http_on_a_late_address_still_needs_tokens() throws IOException {
    ChildProcess agent = waitingAgent("--http eth0");
    host.ip("address add 10.99.0.1/24 dev eth0");
    assertThat(agent.awaitExit()).isEqualTo(7);
    assertThat(agent.output()).contains("--http-tokens");
  }

  @Test
  void sigterm_ends_the_wait_without_an_error() throws IOException {
    ChildProcess agent = waitingAgent("--dns eth0");
    agent.signal("TERM");
    assertThat(agent.awaitExit()).isZero();
  }
}
