package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.agent.PacelineJar.Result;
import io.paceline.testing.agent.RunningAgent;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/**
 * Gives a test class a real browser, and a packaged agent that runs one instance of a service.
 *
 * <p>Chromium aborts its requests when the host gains a network interface. Tests that start a
 * Docker engine must therefore be in modules that are built before or after this one.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PageFixture {
  static final int HEALTHY = 0;
  static final int UNHEALTHY = 11;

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

  @Nullable Object problemTime() {
    return browser.run("return document.querySelector('.troubles time').dateTime");
  }

  /** Formats a time of the page as the commands print it. */
  static String inSeconds(@Nullable Object time) {
    return Instant.parse(String.valueOf(time)).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Waits until {@code status} exits with the code, and returns what it printed. */
  static String status(RunningAgent of, int exitCode) {
    return await().until(() -> of.cli("status"), result -> result.exitCode() == exitCode).out();
  }

  static String why(RunningAgent of, String service) {
    Result result = of.cli("why", service, "--no-connect");
    return result.out() + result.err();
  }

  static String[] joining(RunningAgent seed, String... options) {
    return Stream.concat(Stream.of("--join", seed.gossip()), Stream.of(options))
        .toArray(String[]::new);
  }

  static List<String> srvRecords(RunningAgent of, String service) {
    return DnsClient.UDP.answer(of, service + ".service.consul", Type.SRV);
  }
}
