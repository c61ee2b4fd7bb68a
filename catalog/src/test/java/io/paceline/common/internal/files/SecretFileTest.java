package io.paceline.common.internal.files;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.common.KeyFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFileTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "cg8StVXbQJ0gPvMd9o7yrg==",
        "cg8StVXbQJ0gPvMd9o7yrgT3xk2LmW9a",
        "/g8St//bQJ0gPvMd9o7yrgT3xk2LmW9/",
        "/g8StVXbQJ0gPvMd9o7yrgT3xk2LmW9a",
        "/etc/cg8StVXbQJ0gPvMd9o7yrg==",
        "8f14e45f-ceea-467f-a0e6-1b2c3d4e5f60",
        "paceline_cg8StVXbQJ0gPvMd9o7yrgT3xk2LmW9a-_Zq81hYt0c"
      })
  void secret_in_place_of_the_file_name_is_not_shown(String secret) {
    assertThatThrownBy(() -> SecretFile.read("token file", Path.of(secret)))
        .isInstanceOf(KeyFileException.class)
        .hasNoCause()
        .hasMessage(
            "could not use token file: it was not found, and its name looks like a key or token; put the secret into a file, and give that file's path");
  }

  @ParameterizedTest
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a path cannot contain quotes or line breaks")
  @ValueSource(strings = {"cg8StVXbQJ0gPvMd9o7yrg==\n", "[\n  \"cg8StVXbQJ0gPvMd9o7yrg==\"\n]\n"})
  void content_of_a_key_file_in_place_of_its_name_is_not_shown(String content) {
    secret_in_place_of_the_file_name_is_not_shown(content);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "missing.key",
        "/run/secrets/missinggossipkey",
        "/Users/Alice/paceline/missing.key",
        "/missing/pods/8f14e45f-ceea-467f-a0e6-1b2c3d4e5f60/token"
      })
  void missing_file_is_named(String name) {
    Path file = Path.of(name);

    assertThatThrownBy(() -> SecretFile.read("key file", file))
        .hasMessage("could not use key file " + file + ": it does not exist");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "there is no /etc")
  void missing_file_in_an_existing_directory_is_named_even_if_its_path_could_be_a_key() {
    missing_file_is_named("/etc/MissingPacelineGossipKey");
  }
}
