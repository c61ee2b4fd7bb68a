package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Multicast DNS has a fixed port, so each example runs in its own network namespace. */
class JmdnsExampleTest {
  @Test
  @Interop
  void jmdns_and_paceline_discover_each_others_services() throws IOException {
    try (IsolatedHost host = new IsolatedHost()) {
      ChildProcess example = host.start(IsolatedHost.java(JmdnsExample.class));

      assertThat(example.awaitExit()).as(example::output).isZero();
      assertThat(example.output().lines())
          .contains(
              "JmDNS discovered web-localhost at http://127.0.0.1:8080/cart",
              "Paceline imported Printer._ipp._tcp.local at ipp://127.0.0.1:631/");
    }
  }

  @Test
  @Extended // closing two JmDNS instances takes several seconds
  void paceline_publishes_and_imports_through_the_applications_jmdns() throws IOException {
    try (IsolatedHost host = new IsolatedHost()) {
      ChildProcess example = host.start(IsolatedHost.java(JmdnsBridgeExample.class));

      assertThat(example.awaitExit()).as(example::output).isZero();
      assertThat(example.output().lines())
          .contains(
              "imported Printer._ipp._tcp.local at ipp://127.0.0.1:631/",
              "the device found web-localhost at shop.local.");
    }
  }
}
