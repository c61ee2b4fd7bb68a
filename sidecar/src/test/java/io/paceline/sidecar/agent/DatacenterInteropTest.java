package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests agents against a real Consul server with a non-default datacenter name. */
@Interop
class DatacenterInteropTest {
  private static ConsulProcess consul;

  @BeforeAll
  static void start() throws IOException {
    consul = ConsulProcess.startDev("-datacenter=prod");
  }

  @AfterAll
  static void stop() {
    if (consul != null) {
      consul.close();
    }
  }

  @Test
  void agent_takes_the_datacenter_from_the_servers_and_remembers_it_for_an_outage(
      @TempDir Path data) throws Exception {
    try (Agent agent = Agents.start("a", "--data-dir " + data + " --consul " + consul.http())) {
      await().until(() -> get(agent, "paceline/health/consul").body().contains("srv1"));
    }
    try (Agent agent = Agents.start("a", "--data-dir " + data + " --consul 127.0.0.1:1")) {
      String self = "agent/self?token=" + Agents.ownerToken(agent);
      assertThat(get(agent, self).body()).contains("\"Datacenter\":\"prod\"");
    }
  }

  /** A busy host looks the same: the answer comes, but after the usual timeout of 2 s. */
  @Test
  void first_start_learns_the_datacenter_from_a_slow_answer(@TempDir Path data) throws Exception {
    consul.pause();
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    Future<?> resumed =
        timer.schedule(
            () -> {
              consul.resume();
              return null;
            },
            4,
            TimeUnit.SECONDS);
    try (timer;
        Agent agent = Agents.start("d", "--data-dir " + data + " --consul " + consul.http())) {
      String self = "agent/self?token=" + Agents.ownerToken(agent);
      assertThat(get(agent, self).body()).contains("\"Datacenter\":\"prod\"");
    } finally {
      resumed.get();
    }
  }

  @Test
  void a_datacenter_mismatch_fails_the_startup() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Agents.start("b", "--dc dc1 --consul " + consul.http()))
        .withMessageContainingAll("dc1", "prod", "--dc");
  }

  @Test
  void an_agent_that_assumed_the_wrong_datacenter_leaves_without_a_write_or_a_false_answer()
      throws Exception {
    consul.pause();
    try (Agent agent = Agents.start("c", "--dc dc1 --consul " + consul.http())) {
      consul.resume();
      await()
          .until(
              () -> {
                assertThat(get(agent, "paceline/health/consul").statusCode()).isEqualTo(500);
                return agent.wrongDatacenter().isPresent();
              });
      assertThat(consul.get("/v1/catalog/nodes")).doesNotContain("paceline-c");
      agent.awaitLeft();
    } finally {
      consul.resume();
    }
  }

  private static HttpResponse<String> get(Agent agent, String path) throws Exception {
    return Http.send(
        "GET", "http://127.0.0.1:" + agent.httpAddress().getPort() + "/v1/" + path, "");
  }
}
