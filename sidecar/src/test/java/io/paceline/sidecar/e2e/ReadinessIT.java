package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import io.paceline.testing.agent.RunningAgent;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/**
 * Verifies that an agent can be ready before it is allowed to report that a service doesn't exist
 * (rule F3).
 */
@Interop // needs POSIX permissions and takes 30 s
class ReadinessIT {
  @TempDir Path directory;

  /**
   * The rejected agent is started first, so that its peer search has already timed out by the time
   * the lone agent is current.
   */
  @Test
  void an_agent_without_peers_serves_what_it_has_but_a_rejected_one_stays_unready()
      throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        RunningAgent seed = RunningAgent.start(directory, "seed", "--key-file", keyFile("A"));
        RunningAgent rejected =
            RunningAgent.start(
                directory, "rejected", "--key-file", keyFile("B"), "--join", seed.gossip());
        RunningAgent alone =
            RunningAgent.start(
                directory, "alone", "--join", "127.0.0.1:" + silent.getLocalPort())) {
      Http.send("PUT", alone.url("/v1/agent/service/register"), "{\"Name\": \"web\"}");
      alone.awaitReady();

      assertThat(status(alone, "/v1/catalog/services")).isEqualTo(500);
      assertThat(Http.send("GET", alone.url("/v1/catalog/services?stale"), "").body())
          .contains("web");
      assertThat(status(alone, "/v1/health/service/web")).isEqualTo(200);
      assertThat(status(alone, "/v1/health/service/other")).isEqualTo(500);
      assertThat(DnsClient.UDP.answer(alone, "web.service.consul.", Type.A)).hasSize(1);
      assertThat(DnsClient.UDP.query(alone, "other.service.consul.", Type.A).getRcode())
          .isEqualTo(Rcode.SERVFAIL);

      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> status(alone, "/v1/health/service/other") == 200);
      assertThat(status(rejected, "/readyz")).isEqualTo(503);
    }
  }

  private String keyFile(String letter) throws Exception {
    Path file = Files.writeString(directory.resolve(letter + ".key"), letter.repeat(32));
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
        .toString();
  }

  private static int status(RunningAgent agent, String path) throws Exception {
    return Http.send("GET", agent.url(path), "").statusCode();
  }
}
