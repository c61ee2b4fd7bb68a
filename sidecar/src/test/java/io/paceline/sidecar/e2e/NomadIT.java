package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/**
 * Tests the agent with a real Nomad. Nomad schedules jobs that define a service only on nodes that
 * report Consul 1.7.0 or later.
 */
@Interop
class NomadIT {
  private static final String CONFIG =
      """
      data_dir = "%s"
      bind_addr = "127.0.0.1"
      disable_update_check = true
      ports { http = %d rpc = %d serf = %d }
      advertise { http = "127.0.0.1" rpc = "127.0.0.1" serf = "127.0.0.1" }
      consul { address = "%s" timeout = "1m" }
      server { enabled = true bootstrap_expect = 1 min_heartbeat_ttl = "5m" }
      client {
        enabled = true
        network_interface = "lo"
        cpu_total_compute = 2000
        options = {
          "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,cgroup"
          "driver.allowlist" = "raw_exec"
        }
      }
      plugin "raw_exec" { config { enabled = true no_cgroups = true } }
      """;

  /** The Nomad job spec. Durations are in nanoseconds. */
  private static final String JOB =
      """
      {"Job": {"ID": "web", "Datacenters": ["dc1"], "Type": "service", "TaskGroups": [{
        "Name": "web",
        "Networks": [{"ReservedPorts": [{"Label": "http", "Value": %d}]}],
        "Services": [{"Name": "web", "PortLabel": "http",
                      "Checks": [{"Type": "tcp", "Interval": 1000000000, "Timeout": 10000000000}]}],
        "Tasks": [{"Name": "wait", "Driver": "raw_exec",
                   "Config": {"command": "/bin/sleep", "args": ["600"]},
                   "Resources": {"CPU": 20, "MemoryMB": 32}}]}]}}
      """;

  // Health check connections are never accepted, so they pile up.
  private static final int BACKLOG = 1_000;

  @TempDir Path directory;

  private final int httpPort = Ports.free();

  @Test
  void nomad_places_a_job_whose_service_resolves_until_the_job_stops() throws IOException {
    try (RunningAgent agent = RunningAgent.start(directory, "a");
        ServerSocket web =
            new ServerSocket(Ports.free(), BACKLOG, InetAddress.getLoopbackAddress())) {
      Process nomad = start(agent);
      try {
        eventually(() -> nomad("GET /v1/nodes", "").content().toString().contains("\"ready\""));
        assertThat(nomad("PUT /v1/jobs", JOB.formatted(web.getLocalPort())).status())
            .isEqualTo(200);
        eventually(() -> !instances(agent).isEmpty());
        assertThat(instances(agent))
            .singleElement()
            .asString()
            .contains(" " + web.getLocalPort() + " ");
        assertThat(log()).doesNotContain("unable to fingerprint consul");

        assertThat(nomad("DELETE /v1/job/web", "").status()).isEqualTo(200);
        eventually(() -> instances(agent).isEmpty());
      } finally {
        stop(nomad);
      }
    }
  }

  /**
   * Starts Nomad in namespaces that hide the host's cgroups and clean up its mounts and tasks on
   * exit.
   */
  private Process start(RunningAgent agent) throws IOException {
    String config =
        CONFIG.formatted(
            directory.resolve("nomad"), httpPort, Ports.free(), Ports.free(), agent.http());
    return new ProcessBuilder(
            RealProgram.UNSHARE.path().toString(),
            "--mount-proc",
            "--pid",
            "--kill-child",
            "sh",
            "-c",
            "mount -t tmpfs none /sys/fs/cgroup && exec \"$0\" agent -config \"$1\"",
            RealProgram.NOMAD.path().toString(),
            Files.writeString(directory.resolve("nomad.hcl"), config).toString())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("nomad.log").toFile())
        .start();
  }

  /**
   * Kills Nomad and waits for {@code unshare} to exit. By then, every process in the namespace is
   * gone, so nothing is still writing files.
   */
  private static void stop(Process unshare) {
    if (unshare.children().filter(ProcessHandle::destroyForcibly).findAny().isEmpty()) {
      unshare.destroyForcibly();
    }
    unshare.onExit().join();
  }

  private static List<String> instances(RunningAgent agent) {
    return DnsClient.TCP.answer(agent, "web.service.consul", Type.SRV);
  }

  private HttpExchange nomad(String request, String body) throws IOException {
    return HttpExchange.ask("127.0.0.1:" + httpPort, request, body);
  }

  private void eventually(Callable<Boolean> condition) throws IOException {
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(condition);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("Nomad's log:\n" + log(), e);
    }
  }

  private String log() throws IOException {
    return PacelineJar.text(directory.resolve("nomad.log"));
  }
}
