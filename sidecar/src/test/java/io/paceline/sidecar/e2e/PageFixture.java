package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.agent.RunningAgent;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Gives a test class a real browser, and a packaged agent that runs one instance of a service. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PageFixture {
  @TempDir static Path directory;

  HeadlessBrowser browser;
  RunningAgent agent;

  @BeforeAll
  void start() {
    browser = new HeadlessBrowser(directory);
    agent = RunningAgent.start(directory, "a", "--dns-domain", "lab");
    agent.cli("register", "--name", "web", "--id", "web-1", "--port", "8080");
  }

  @AfterAll
  void stop() {
    if (browser != null) {
      browser.close();
    }
    if (agent != null) {
      agent.close();
    }
  }

  /** Catches security policy violations, failed requests and script errors. */
  @AfterEach
  void the_browser_console_has_no_errors() {
    assertThat(browser.consoleErrors()).isEmpty();
  }

  void open(String view) {
    open(agent, view);
  }

  void open(RunningAgent of, String view) {
    // Force a reload, because changing only the URL fragment doesn't trigger one.
    browser.open("about:blank");
    browser.open(of.url("/ui/" + view));
  }

  static void signal(String signal, RunningAgent... to) throws Exception {
    String pids = Stream.of(to).map(one -> " " + one.pid()).collect(Collectors.joining());
    assertThat(new ProcessBuilder("sh", "-c", "kill " + signal + pids).start().waitFor()).isZero();
  }
}
