package io.paceline.system.applications;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Http;
import io.paceline.testing.Ports;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests unmodified Spring Cloud Consul 4 and 5 and Quarkus Stork applications. Each runs in a
 * separate process, with its own Paceline agent replacing the Consul agent.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
@Extended
@Tag("applications")
class FrameworksIT {
  private static final ConditionFactory EVENTUALLY =
      await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(250));

  @AutoClose private static final SampleLauncher launcher = new SampleLauncher();
  private static final List<RunningAgent> agents = new ArrayList<>();
  private static final Map<Framework, Application> applications = new EnumMap<>(Framework.class);

  private record Application(ChildProcess process, int port, RunningAgent agent) {
    String log() {
      return process.output();
    }
  }

  @BeforeAll
  static void start() throws IOException {
    Stream.of(Framework.values()).map(Framework::app).forEach(SampleApp::build);
    for (Framework framework : Framework.values()) {
      applications.put(framework, start(framework));
    }
    for (Framework framework : Framework.values()) {
      awaitPassingCheck(framework);
    }
  }

  @ParameterizedTest
  @EnumSource
  void calls_the_service_of_every_framework_by_name(Framework caller) throws Exception {
    Application application = application(caller);
    for (Framework called : Framework.values()) {
      assertThat(get("127.0.0.1:" + application.port() + "/call/" + called.service()))
          .as("%s", application.log())
          .isEqualTo(called.service());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SPRING_BOOT_3", "SPRING_BOOT_4"})
  void starts_without_its_optional_configuration_and_the_agent_logs_why(Framework spring)
      throws Exception {
    Application application = application(spring);
    assertThat(get("127.0.0.1:" + application.port() + "/actuator/health")).contains("UP");
    assertThat(application.agent().log().lines())
        .anyMatch(line -> line.matches(".*/v1/kv/.*no configuration.*--consul.*"));
  }

  /**
   * Quarkus 3.33 is excluded because, when the application also discovers services, its shutdown
   * task fails before sending the deregistration request.
   */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "QUARKUS")
  @Order(Integer.MAX_VALUE)
  void deregisters_when_it_stops(Framework framework) throws Exception {
    Application application = application(framework);
    application.process().terminate();
    application.process().awaitExit();
    assertThat(get(application.agent().http() + "/v1/agent/services"))
        .as("%s", application.log())
        .isEqualToIgnoringWhitespace("{}");
  }

  private static Application start(Framework framework) throws IOException {
    RunningAgent agent =
        launcher.agent(
            agents.stream().map(peer -> "--join=" + peer.gossip()).toArray(String[]::new));
    agents.add(agent);

    // Port 0 won't work because Stork registers the service before the server binds.
    int port = Ports.free();
    int agentPort = URI.create("http://" + agent.http()).getPort();
    String[] properties = framework.properties(port, agentPort).toArray(String[]::new);
    return new Application(launcher.start(framework.app(), properties), port, agent);
  }

  /**
   * Waits until every agent reports a passing check, since the frameworks would cache an empty
   * result.
   */
  private static void awaitPassingCheck(Framework framework) {
    Application application = application(framework);
    for (RunningAgent agent : agents) {
      EVENTUALLY
          .failFast(
              () -> {
                assertThat(application.process().isRunning()).as("%s", application.log()).isTrue();
              })
          .untilAsserted(
              () ->
                  assertThat(get(agent.http() + "/v1/health/checks/" + framework.service()))
                      .as("%s", application.log())
                      .contains("\"Status\":\"passing\""));
    }
  }

  private static Application application(Framework framework) {
    return requireNonNull(applications.get(framework));
  }

  private static String get(String url) throws IOException {
    return Http.send("GET", "http://" + url, "").body();
  }
}
