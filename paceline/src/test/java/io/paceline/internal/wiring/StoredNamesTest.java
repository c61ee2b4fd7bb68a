package io.paceline.internal.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredNamesTest {
  @Test
  void write_removes_the_partial_file_of_a_crash(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("names.new"), "[");
    StoredNames names = new StoredNames(directory.resolve("names"));

    names.write(Set.of("web"));

    assertThat(names.read()).contains(Set.of("web"));
    assertThat(directory.toFile().list()).containsExactly("names");
  }

  @Test
  void an_interrupt_does_not_lose_a_write(@TempDir Path directory) {
    StoredNames names = new StoredNames(directory.resolve("names"));

    Thread.currentThread().interrupt();
    names.write(Set.of("web"));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(names.read()).contains(Set.of("web"));
  }
}
