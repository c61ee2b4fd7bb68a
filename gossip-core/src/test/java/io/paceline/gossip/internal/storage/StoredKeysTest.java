package io.paceline.gossip.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.wire.KeyFingerprint;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which keyring a node starts with when its configured and stored keys differ. */
final class StoredKeysTest {
  private static final Bytes OLD = key('o');
  private static final Bytes NEW = key('n');
  private static final Bytes OTHER = key('x');

  @TempDir private Path path;

  private static Bytes key(int fill) {
    byte[] bytes = new byte[32];
    Arrays.fill(bytes, (byte) fill);
    return Bytes.wrap(bytes);
  }

  /** Simulates one run of a node: it starts with these keys, optionally rotates them, and stops. */
  private List<Bytes> run(List<Bytes> configured, Bytes... rotatedTo) throws IOException {
    try (DataDirectory directory = DataDirectory.open(path)) {
      StoredKeys keys = StoredKeys.open(configured, directory).orElseThrow();
      List<Bytes> first = keys.keys();
      for (Bytes next : rotatedTo) {
        Bytes last = keys.keys().get(0);
        keys.install(next);
        keys.use(next);
        keys.remove(last);
      }
      return first;
    }
  }

  @Test
  @Promise("G4")
  void a_rotation_outlives_a_restart_with_the_same_configuration() throws IOException {
    run(List.of(OLD), NEW);
    assertThat(run(List.of(OLD))).containsExactly(NEW);
    assertThat(run(List.of(OLD))).as("again").containsExactly(NEW);
  }

  @Test
  void the_time_of_the_last_change_outlives_a_restart() throws IOException {
    try (DataDirectory directory = DataDirectory.open(path)) {
      StoredKeys.open(List.of(OLD), directory).orElseThrow().changeTime(17);

      assertThat(StoredKeys.open(List.of(OLD), directory).orElseThrow().changeTime()).isEqualTo(17);
    }
  }

  @Test
  @Promise("G4")
  void a_changed_configuration_replaces_the_stored_keyring() throws IOException {
    run(List.of(OLD));
    assertThat(run(List.of(NEW), OTHER)).containsExactly(NEW);
    assertThat(run(List.of(NEW))).as("unchanged since").containsExactly(OTHER);
    assertThat(run(List.of(OLD, NEW))).containsExactly(OLD, NEW);
    assertThat(run(List.of(NEW, OLD))).as("in another order").containsExactly(NEW, OLD);
  }

  @Test
  void a_node_without_configured_keys_uses_the_stored_ones() throws IOException {
    run(List.of(OLD), NEW);
    assertThat(run(List.of())).containsExactly(NEW);
    assertThat(run(List.of(OLD))).as("the configuration of the first run").containsExactly(NEW);
    assertThat(StoredKeys.open(List.of(), null)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  @Promise("G4")
  void a_damaged_keyring_does_not_bring_back_a_removed_key(int length) throws IOException {
    run(List.of(OLD), NEW);
    Path keyring = path.resolve("keyring");
    Files.write(keyring, Arrays.copyOf(Files.readAllBytes(keyring), length));

    assertThatThrownBy(() -> run(List.of(OLD))).hasMessageContaining("missing or damaged");
    assertThatThrownBy(() -> run(List.of())).hasMessageContaining("missing or damaged");
    Files.delete(keyring);
    assertThatThrownBy(() -> run(List.of(OLD))).hasMessageContaining("missing or damaged");
    assertThat(run(List.of(NEW))).as("a new key file").containsExactly(NEW);
  }

  @Test
  @Promise("G4")
  void a_damaged_hash_does_not_hide_a_new_key_file() throws IOException {
    run(List.of(OLD));
    Files.write(path.resolve("key-file-hash"), new byte[0]);

    assertThatThrownBy(() -> run(List.of(NEW))).hasMessageContaining("key-file-hash is missing");
    assertThat(run(List.of(OLD))).as("both agree").containsExactly(OLD);
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
  @Promise("G4")
  void a_keyring_or_directory_that_is_open_to_all_users_is_rejected() throws IOException {
    run(List.of(OLD), NEW);

    Files.setPosixFilePermissions(
        path.resolve("keyring"), PosixFilePermissions.fromString("rw----rw-"));
    assertThatThrownBy(() -> run(List.of(OLD))).hasMessageContaining("keyring is open to all");
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThatThrownBy(() -> run(List.of(NEW))).hasMessageContaining("all users may write");
  }

  @Test
  @Interop // only root can change a file's owner
  @Promise("G4")
  void a_keyring_of_another_user_is_rejected() throws IOException {
    run(List.of(OLD), NEW);
    Files.setAttribute(path.resolve("keyring"), "unix:uid", 12_345);

    assertThatThrownBy(() -> run(List.of(OLD))).hasMessageContaining("belongs to another user");
  }

  @Test
  void configured_keys_are_stored_in_the_keyring_only() throws IOException {
    run(List.of(OLD), NEW);
    String old = Base64.getEncoder().encodeToString(OLD.toByteArray());
    try (var files = Files.list(path)) {
      for (Path file : files.toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
            .as(file.toString())
            .doesNotContain(old);
      }
    }
  }

  @Test
  @Promise("G3")
  void a_fingerprint_is_that_of_the_keys_text() {
    // Computed with: printf %s "$(printf 'o%.0s' {1..32} | base64)" | sha256sum | cut -c1-12
    assertThat(KeyFingerprint.of(OLD)).isEqualTo("d363cb5937af");
    assertThat(KeyFingerprint.of(NEW)).isNotEqualTo(KeyFingerprint.of(OLD));
  }

  @Test
  void a_change_that_cannot_be_stored_is_rejected_and_changes_nothing() throws IOException {
    try (DataDirectory directory = DataDirectory.open(path)) {
      StoredKeys keys = StoredKeys.open(List.of(OLD, NEW), directory).orElseThrow();
      Files.createDirectories(path.resolve("keyring.new/in-the-way"));
      assertThatThrownBy(() -> keys.install(OTHER)).hasMessageContaining("could not store");
      assertThatThrownBy(() -> keys.use(NEW)).hasMessageContaining("could not store");
      assertThatThrownBy(() -> keys.remove(NEW)).hasMessageContaining("could not store");
      assertThat(keys.keys()).containsExactly(OLD, NEW);
    }
    assertThat(run(List.of(OLD, NEW))).containsExactly(OLD, NEW);
  }
}
