package io.paceline.gossip.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.registry.CheckTimes;
import io.paceline.catalog.internal.registry.ServiceToken;
import io.paceline.catalog.internal.registry.StoredService;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.common.internal.files.KeptCopies;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.wire.Keyring;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class DataDirectoryTest {
  private static final StoredPeers NO_PEERS = new StoredPeers(List.of(), false);

  @TempDir private Path parent;

  private Path path() {
    return parent.resolve("data");
  }

  private static StoredService instance(String id) {
    return kept(InstanceBuilder.of("web").id(id).node("a").port(80).build());
  }

  private static StoredService kept(ServiceInstance instance) {
    return new StoredService(
        instance.id(), Origin.JAVA, instance, List.of(), Map.of(), Optional.empty());
  }

  private static Collection<StoredService> registrations(DataDirectory directory)
      throws IOException {
    return directory.registrations("a").values();
  }

  @Test
  void everything_that_was_written_is_read_again() throws IOException {
    ServiceInstance full =
        InstanceBuilder.of("web")
            .id("full")
            .node("a")
            .address("10.0.0.9")
            .port(8080)
            .tags("v1", "blue")
            .meta(Map.of("path", "/"))
            .meta(Map.of("team", "shop"))
            .weights(Weights.of(5, 2))
            .zone("east")
            .warmUp(Duration.ofSeconds(3))
            .checkReports(
                List.of(
                    CheckReport.builder("c", HealthStatus.WARNING)
                        .name("alive")
                        .type("ttl")
                        .notes("note")
                        .output("slow")
                        .build()))
            .build();
    Keyring ring = Keyring.of(List.of(Bytes.wrap(new byte[16]), Bytes.wrap(new byte[32])));
    PeerAddress v4 = new PeerAddress(InetAddress.getByAddress(new byte[] {10, 0, 0, 1}), 7946);
    PeerAddress v6 = new PeerAddress(InetAddress.getByAddress(new byte[16]), 7946);
    List<RememberedPeer> peers =
        List.of(
            new RememberedPeer("b", v4, Optional.empty()),
            new RememberedPeer("c with blanks", v6, Optional.of(Instant.ofEpochSecond(1_000))));
    try (DataDirectory written = DataDirectory.open(path())) {
      written.writeEpoch(17);
      written.writeRegistrations(List.of(kept(full), instance("two")));
      written.writePeers(new StoredPeers(peers, true));
      written.writeKeyring(ring, "1234");
    }

    try (DataDirectory read = DataDirectory.open(path())) {
      assertThat(read.epoch()).isEqualTo(17);
      assertThat(registrations(read)).containsExactly(kept(full), instance("two"));
      assertThat(read.peers()).isEqualTo(new StoredPeers(peers, true));
      assertThat(read.keyring().map(Keyring::keys)).isEqualTo(Optional.of(ring.keys()));
      assertThat(read.configuredKeysHash()).isEqualTo("1234");
    }
  }

  @Test
  void check_definitions_are_stored_but_callbacks_are_not() throws IOException {
    List<HealthCheck> checks =
        List.of(
            HealthCheck.ttl(Duration.ofSeconds(30)).deregisterAfter(Duration.ofHours(1)).build(),
            HealthCheck.http("https://127.0.0.1:8443/up?a=b", Map.of("Authorization", "Bearer x"))
                .id("h")
                .name("up")
                .notes("ask the web team")
                .interval(Duration.ofSeconds(5))
                .timeout(Duration.ofMillis(1_500))
                .jitterPercent(20)
                .successesBeforePassing(2)
                .failuresBeforeCritical(3)
                .initialStatus(HealthStatus.PASSING)
                .build(),
            HealthCheck.tcp("::1", 80).build(),
            HealthCheck.http("https://a/")
                .id("post")
                .request("POST", "{}")
                .followRedirects(true)
                .failuresBeforeWarning(2)
                .tls(HealthCheck.Tls.UNVERIFIED.serverName("b"))
                .build(),
            HealthCheck.udp("localhost", 53).build(),
            HealthCheck.h2ping("localhost", 443).tls(HealthCheck.Tls.VERIFIED).build(),
            HealthCheck.alias("n2", "db").build(),
            HealthCheck.grpc("localhost", 81, "shop.Orders").build());
    List<HealthCheck> all = new ArrayList<>(checks);
    all.add(HealthCheck.callback(() -> CheckResult.PASSING).build());
    Map<String, CheckTimes> times = Map.of("post", new CheckTimes(1_800_000_000_000L, -5, 7));
    ServiceInstance web = InstanceBuilder.of("web").port(0).node("a").build();
    try (DataDirectory directory = DataDirectory.open(path())) {
      Optional<ServiceToken> token = Optional.of(ServiceToken.of("secret"));
      Origin origin = new Origin(Origin.Kind.HTTP, "deployer");
      directory.writeRegistrations(
          List.of(new StoredService("web", origin, web, all, times, token)));
      assertThat(registrations(directory))
          .extracting(StoredService::origin)
          .containsExactly(origin);
      assertThat(registrations(directory)).extracting(StoredService::token).containsExactly(token);
      assertThat(registrations(directory)).extracting(StoredService::times).containsExactly(times);
      List<HealthCheck> read = registrations(directory).iterator().next().checks();
      assertThat(read)
          .extracting(HealthCheck::definition)
          .isEqualTo(checks.stream().map(HealthCheck::definition).toList());
    }
  }

  @Test
  void an_empty_directory_has_no_state() throws IOException {
    try (DataDirectory directory = DataDirectory.open(path())) {
      assertThat(directory.epoch()).isZero();
      assertThat(registrations(directory)).isEmpty();
      assertThat(directory.peers()).isEqualTo(NO_PEERS);
      assertThat(directory.keyring()).isEmpty();
    }
  }

  @Test
  @Interop
  @Promise({"G4", "C4", "H2"})
  void stored_files_are_readable_by_their_owner_only() throws IOException {
    try (DataDirectory directory = DataDirectory.open(path())) {
      directory.writeKeyring(Keyring.of(List.of(Bytes.wrap(new byte[16]))), "");
      directory.writePeers(NO_PEERS);
    }

    assertThat(permissions(path())).isEqualTo("rwx------");
    assertThat(permissions(path().resolve("keyring"))).isEqualTo("rw-------");
    assertThat(permissions(path().resolve("peers"))).isEqualTo("rw-------");
  }

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  /** Corrupting a byte loses only the affected lines and never prevents startup. */
  @Test
  void a_corrupt_byte_loses_only_the_affected_lines() throws IOException {
    List<StoredService> all = List.of(instance("one"), instance("two"), instance("three"));
    try (DataDirectory directory = DataDirectory.open(path())) {
      directory.writeRegistrations(all);
      Path file = path().resolve("registrations");
      byte[] whole = Files.readAllBytes(file);
      for (int i = 0; i < whole.length; i++) {
        byte[] damaged = whole.clone();
        damaged[i] ^= 0x55;
        Files.write(file, damaged);

        Collection<StoredService> read = registrations(directory);

        assertThat(all).as("byte " + i).containsAll(read);
        assertThat(read).as("byte " + i).hasSizeBetween(1, 2);
        Path copy = KeptCopies.of(file).get(0);
        assertThat(copy).hasBinaryContent(damaged);
        Files.delete(copy);
      }
    }
  }

  @Test
  void a_file_that_was_truncated_keeps_its_good_part() throws IOException {
    try (DataDirectory directory = DataDirectory.open(path())) {
      directory.writeRegistrations(List.of(instance("one"), instance("two")));
      Path file = path().resolve("registrations");
      String whole = Files.readString(file);
      Files.writeString(file, whole.substring(0, whole.length() - 10));

      assertThat(registrations(directory)).containsExactly(instance("one"));
    }
  }

  @Test
  void a_file_that_a_crash_filled_with_nul_keeps_its_good_part() throws IOException {
    try (DataDirectory directory = DataDirectory.open(path())) {
      directory.writeRegistrations(List.of(instance("one"), instance("two")));
      Path file = path().resolve("registrations");
      byte[] content = Files.readAllBytes(file);
      Files.write(file, Arrays.copyOf(content, content.length + 100_000));

      assertThat(registrations(directory)).containsExactly(instance("one"), instance("two"));
      Arrays.fill(content, content.length - 20, content.length, (byte) 0);
      Files.write(file, content);
      assertThat(registrations(directory)).containsExactly(instance("one"));
    }
  }

  /** Reading a sparse 10 GB file must not exhaust memory or disk space. */
  @Test
  @Interop // requires sparse file support
  void a_huge_file_does_not_prevent_a_start_and_its_intact_part_is_used() throws IOException {
    try (DataDirectory directory = DataDirectory.open(path())) {
      directory.writeEpoch(3);
      directory.writeRegistrations(List.of(instance("one")));
      for (String name : List.of("epoch", "registrations", "peers")) {
        try (RandomAccessFile file = new RandomAccessFile(path().resolve(name).toFile(), "rw")) {
          file.setLength(10L << 30);
        }
      }

      assertThat(directory.epoch()).isEqualTo(3);
      assertThat(registrations(directory)).containsExactly(instance("one"));
      assertThat(directory.peers()).isEqualTo(NO_PEERS);
      directory.writePeers(NO_PEERS);
      assertThat(path().resolve("peers")).hasSize(0);
    }
  }

  @Test
  void files_of_random_bytes_do_not_prevent_a_start() throws IOException {
    Files.createDirectories(path());
    for (String name : List.of("epoch", "registrations", "peers")) {
      Files.write(
          path().resolve(name), "\u0000\u00ff{noise]\n\n x".getBytes(StandardCharsets.UTF_8));
    }

    try (DataDirectory directory = DataDirectory.open(path())) {
      assertThat(directory.epoch()).isZero();
      assertThat(registrations(directory)).isEmpty();
      assertThat(directory.peers()).isEqualTo(NO_PEERS);
    }
  }

  @Test
  void two_nodes_cannot_share_a_directory() throws IOException {
    try (DataDirectory first = DataDirectory.open(path())) {
      assertThat(first.epoch()).isZero();
      assertThatThrownBy(() -> DataDirectory.open(path()))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("in use by another node");
    }
    DataDirectory.open(path()).close();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc to identify the current user")
  void reading_the_keyring_creates_no_file_because_the_disk_may_be_full() throws IOException {
    try (DataDirectory directory = DataDirectory.open(path())) {
      directory.writeKeyring(Keyring.of(List.of(Bytes.wrap(new byte[16]))), "");
      FileTime longAgo = FileTime.fromMillis(0);
      Files.setLastModifiedTime(path(), longAgo);

      assertThat(directory.keyring()).isPresent();
      assertThat(Files.getLastModifiedTime(path())).isEqualTo(longAgo);
    }
  }
}
