package io.paceline.gossip.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.wire.KeyFingerprint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which keyring a node starts with, if the configured keys and the stored ones differ. */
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

  /** One run of a node: it starts with these keys, rotates them perhaps, and ends. */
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
  void a_rotation_outlives_a_restart_with_the_same_configuration() throws IOException {
    run(List.of(OLD), NEW);
    assertThat(run(List.of(OLD))).containsExactly(NEW);
    assertThat(run(List.of(OLD))).as("again").containsExactly(NEW);
  }

  @Test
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

  /** Neither file prevents a start if a power failure has damaged it. */
  @Test
  void a_corrupt_file_falls_back_to_the_other_one() throws IOException {
    run(List.of(OLD), NEW);
    Files.write(path.resolve("key-file-hash"), new byte[70]);
    assertThat(run(List.of(OLD))).containsExactly(NEW);
    Files.write(path.resolve("keyring"), new byte[70]);
    assertThat(run(List.of(OLD))).containsExactly(OLD);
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
  void a_fingerprint_is_that_of_the_keys_text() {
    // printf %s "$(printf 'o%.0s' {1..32} | base64)" | sha256sum | cut -c1-12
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
