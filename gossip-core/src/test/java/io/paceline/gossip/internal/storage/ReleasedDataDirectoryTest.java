package io.paceline.gossip.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.internal.registry.CheckTimes;
import io.paceline.catalog.internal.registry.ServiceToken;
import io.paceline.catalog.internal.registry.StoredService;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.common.internal.files.AtomicFile;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.testing.fakes.ReleasedData;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the data directories in {@link ReleasedData}. */
class ReleasedDataDirectoryTest {
  private static final Bytes CONFIGURED_KEY = Bytes.wrap(new byte[32]);
  private static final Bytes ROTATED_KEY = Bytes.wrap(new byte[16]);
  private static final StoredPeers PEERS =
      new StoredPeers(
          List.of(
              peer("n2", "10.0.0.2"),
              peer("n3", "2001:db8::3").lastSeenAt(Instant.ofEpochSecond(1_800_000_000))),
          false);
  private static final List<HealthCheck> CHECKS =
      List.of(
          HealthCheck.ttl(Duration.ofSeconds(30))
              .id("c1")
              .deregisterAfter(Duration.ofHours(1))
              .build(),
          HealthCheck.http("https://web/up", Map.of("Accept", "text/plain"))
              .request("POST", "{}")
              .interval(Duration.ofSeconds(7))
              .timeout(Duration.ofSeconds(3))
              .failuresBeforeCritical(3)
              .tls(HealthCheck.Tls.UNVERIFIED.serverName("shop"))
              .build(),
          HealthCheck.tcp("web", 80).build(),
          HealthCheck.udp("web", 53).build(),
          HealthCheck.h2ping("web", 443).build(),
          HealthCheck.grpc("web", 81, "shop.Orders").build(),
          HealthCheck.alias("n2", "db").build());
  private static final StoredService SERVICE =
      new StoredService(
          "w1",
          new Origin(Origin.Kind.HTTP, "deployer"),
          ReleasedData.INSTANCE,
          CHECKS,
          Map.of("c1", new CheckTimes(1_800_000_000_000L, 5, 7)),
          Optional.of(ServiceToken.of("a-token")));

  @TempDir private Path copies;

  @Test
  void reads_the_directory_of_every_release() throws IOException {
    for (Path released : ReleasedData.ofEachRelease("data", this::write)) {
      Path copy = Files.createTempDirectory(copies, "read");
      copy(released, copy);
      try (DataDirectory directory = DataDirectory.open(copy)) {
        assertThat(directory.epoch()).isEqualTo(17);
        assertThat(directory.peers()).isEqualTo(PEERS);
        assertThat(directory.registrations("n1").values())
            .singleElement()
            .usingRecursiveComparison()
            .usingOverriddenEquals()
            .withEqualsForType((a, b) -> a.definition().equals(b.definition()), HealthCheck.class)
            .isEqualTo(SERVICE);
        StoredKeys keys = keys(directory);
        assertThat(keys.keys()).containsExactly(ROTATED_KEY, CONFIGURED_KEY);
        assertThat(keys.changeTime()).isEqualTo(23);
      }
      assertThat(copy).isDirectoryNotContaining("glob:**.kept-*");
    }
  }

  private void write(Path released) throws IOException {
    Path fresh = copies.resolve("written");
    try (DataDirectory directory = DataDirectory.open(fresh)) {
      directory.writeEpoch(17);
      directory.writePeers(PEERS);
      directory.writeRegistrations(List.of(SERVICE));
      StoredKeys keys = keys(directory);
      keys.install(ROTATED_KEY);
      keys.use(ROTATED_KEY);
      keys.changeTime(23);
    }
    copy(fresh, Files.createDirectories(released));
  }

  /**
   * Copies the files with owner-only permissions. The keyring requires these permissions, but Git
   * does not preserve them.
   */
  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        new AtomicFile(to.resolve(file.getFileName())).write(Files.readAllBytes(file));
      }
    }
  }

  private static StoredKeys keys(DataDirectory directory) throws IOException {
    return StoredKeys.open(List.of(CONFIGURED_KEY), directory).orElseThrow();
  }

  private static RememberedPeer peer(String name, String ip) {
    return new RememberedPeer(
        name, PeerAddress.of(new InetSocketAddress(ip, 7946)), Optional.empty());
  }
}
