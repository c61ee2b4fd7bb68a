package io.paceline.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HAProxy settings of docs/guide/consul.md with three real servers. */
@Extended
final class HaproxyInteropTest {
  @ParameterizedTest
  @ValueSource(strings = {"tcp", "http"})
  @Timeout(300)
  @Promise("A12")
  void watches_and_the_last_will_fail_over_from_a_hung_server(String mode, @TempDir Path folder)
      throws Exception {
    List<ConsulProcess> cluster = ConsulProcess.startCluster(3);
    ConsulProcess hung = cluster.getFirst();
    ConsulProcess healthy = cluster.getLast();
    try (Haproxy proxy =
        Haproxy.start(
            folder,
            cluster,
            "mode " + mode,
            "balance first", // so that we know which server has the blocking queries
            "option httpchk GET /v1/status/leader",
            "default-server check on-marked-down shutdown-sessions")) {
      ConsulServers servers = ConsulServers.of(ConsulConfig.of(proxy.url()));
      try (var program = AgentlessRegistration.start(servers, "lone", "127.0.0.1")) {
        program.awaitConsul(program.register("web", 80), Duration.ofMinutes(1));
        await().until(() -> servers.catalog().lookup("db").freshness().isCurrent());
        await().until(() -> healthy.get("/v1/kv/?keys").contains("paceline/paceline-lone"));

        hung.pause();
        String db = "{\"Node\":\"db\",\"Address\":\"10.0.0.1\",\"Service\":{\"Service\":\"db\"}}";
        await()
            .ignoreExceptions()
            .until(() -> healthy.put("/v1/catalog/register", db).contains("true"));
        await().until(() -> !servers.catalog().lookup("db").entries().isEmpty());

        // The node is only marked if the will has moved too. It moves as soon as the watches do.
        String passing = "/v1/health/service/web?passing";
        await()
            .during(Duration.ofSeconds(10))
            .untilAsserted(() -> assertThat(healthy.get(passing)).contains("paceline-lone"));
        servers.close(); // closes the connections without a goodbye, as a crash does
        await().until(() -> healthy.get("/v1/health/state/critical").contains("lone:liveness"));
      } finally {
        servers.close();
      }
    } finally {
      hung.resume();
      cluster.forEach(ConsulProcess::close);
    }
  }
}
