package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.registry.StoredService;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.common.internal.files.AtomicFile;
import io.paceline.gossip.internal.engine.PreviousRun;
import io.paceline.gossip.internal.storage.NodeStore;
import io.paceline.gossip.internal.storage.StoredKeys;
import io.paceline.internal.wiring.StoredNames;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Http;
import io.paceline.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a data directory that commit 70a88277d wrote, with every kind of file, check and origin.
 * The sample never changes.
 */
class Format1Test {
  private static final Path SAMPLE =
      Repository.ROOT.resolve("sidecar/src/test/releases/format-1/data");
  private static final Bytes CONFIGURED_KEY = Bytes.wrap(new byte[32]);

  @TempDir private Path data;

  /** Git does not preserve the permissions that the keyring needs. */
  @BeforeEach
  void copyPrivately() throws IOException {
    try (Stream<Path> files = Files.list(SAMPLE)) {
      for (Path file : files.toList()) {
        new AtomicFile(data.resolve(file.getFileName())).write(Files.readAllBytes(file));
      }
    }
  }

  @AfterEach
  void everythingWasRestored() {
    assertThat(data).isDirectoryNotContaining("glob:**.kept-*");
  }

  @Test
  void the_small_files_are_read() throws IOException {
    try (NodeStore store = NodeStore.open("n1", Optional.of(data), true)) {
      assertThat(store.lastEpoch()).isEqualTo(1);
      assertThat(store.previousRun().peers())
          .extracting(PreviousRun.Peer::name, peer -> peer.address().toString())
          .containsExactly(tuple("peer", "127.77.0.2:7946"));
      StoredKeys keys = store.keys(List.of(CONFIGURED_KEY)).orElseThrow();
      assertThat(keys.keys()).containsExactly(Bytes.wrap(new byte[16]), CONFIGURED_KEY);
      assertThat(keys.changeTime()).isEqualTo(2);
    }
    assertThat(new StoredNames(data.resolve("consul-datacenter")).read()).contains(Set.of("east"));
    assertThat(new StoredNames(data.resolve("service-file-checks")).read())
        .contains(Set.of("filed-node-check", "script"));
  }

  @Test
  void every_origin_is_read_with_its_checks() throws IOException {
    Map<String, StoredService> all = registrations();
    assertThat(all.values())
        .extracting(
            StoredService::key,
            service -> service.origin().kind(),
            service -> service.instance().checks().stream().map(CheckReport::id).toList())
        .containsExactly(
            tuple("filed", Origin.Kind.FILE, List.of("script")),
            tuple(
                "",
                Origin.Kind.JAVA,
                List.of("filed-node-check", "node-check", "_node_maintenance")),
            tuple(
                "w1",
                Origin.Kind.HTTP,
                List.of("ttl", "http", "tcp", "udp", "grpc", "h2ping", "alias")),
            tuple("resting", Origin.Kind.HTTP, List.of("_service_maintenance:resting")),
            tuple("leased", Origin.Kind.HTTP, List.of("_lease:leased")),
            tuple("rds/", Origin.Kind.HTTP, List.of()),
            tuple("rds/db", Origin.Kind.HTTP, List.of("reported")),
            tuple("printer", Origin.Kind.MDNS, List.of()),
            tuple("embedded", Origin.Kind.JAVA, List.of()));
    assertThat(all.get("w1").origin().name()).isEqualTo("deployer");
    assertThat(all.get("resting").token().orElseThrow().secret()).isEqualTo("a-consul-token");
    assertThat(all.get("rds/db").instance().externalNode().orElseThrow().meta())
        .isEqualTo(Map.of("rack", "7"));
  }

  @Test
  void every_field_of_a_service_and_of_its_checks_is_read() throws IOException {
    StoredService stored = registrations().get("w1");
    ServiceInstance web = stored.instance();
    assertThat(List.of(web.service(), web.address(), web.port(), web.transport(), web.zone()))
        .containsExactly(
            "web", Optional.of("10.0.0.9"), 8080, Transport.UDP, Optional.of("east-1"));
    assertThat(web.tags()).containsExactly("v1", "Köln");
    assertThat(web.meta()).isEqualTo(Map.of("team", "shop"));
    assertThat(web.weights()).isEqualTo(Weights.of(5, 2));
    assertThat(web.warmUp()).isEqualTo(Duration.ofSeconds(3));
    assertThat(web.enableTagOverride()).isTrue();
    assertThat(web.taggedAddresses()).containsEntry("wan", HostAndPort.of("192.0.2.9", 80));
    assertThat(web.check("ttl").orElseThrow())
        .extracting(CheckReport::status, CheckReport::output, CheckReport::notes)
        .containsExactly(HealthStatus.WARNING, "slow", "a note");
    assertThat(stored.checks())
        .extracting(HealthCheck::type)
        .containsExactly("ttl", "http", "tcp", "udp", "grpc", "h2ping", "alias");
    assertThat(stored.checks().get(0).deregisterAfter()).contains(Duration.ofDays(36_500));
    assertThat(stored.checks().get(1).definition().orElseThrow())
        .containsAllEntriesOf(
            Map.of(
                "url", "https://127.0.0.1:1/up",
                "method", "POST",
                "body", "{}",
                "header:Accept", "text/plain",
                "redirects", "false",
                "interval", "PT1H",
                "timeout", "PT3S",
                "successes", "2",
                "failures", "3"));
    assertThat(stored.times()).hasSize(7);
  }

  @Test
  void an_agent_serves_the_registrations() throws IOException {
    try (Agent agent = Agents.start("renamed", "--dc east --data-dir " + data)) {
      String url = "http://" + Agents.http(agent) + "/v1/agent/";
      assertThat(Http.send("GET", url + "services", "").body()).contains("w1", "resting", "Köln");
      assertThat(Http.send("GET", url + "checks", "").body())
          .contains("repair", "moving", "h2ping");
    }
  }

  private Map<String, StoredService> registrations() throws IOException {
    try (NodeStore store = NodeStore.open("n1", Optional.of(data), true)) {
      return store.lastRegistrations();
    }
  }
}
