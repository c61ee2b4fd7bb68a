package io.paceline.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Checks that every value in {@code values.yaml} has a comment, since those comments are the
 * chart's reference documentation.
 */
class ChartValuesTest {
  private static final Path VALUES = Path.of("../../deploy/helm/paceline/values.yaml");

  @Test
  void every_value_has_a_comment() throws IOException {
    String previous = "";
    for (String line : Files.readAllLines(VALUES)) {
      String text = line.strip();
      // Parent keys don't need a comment.
      if (!text.isEmpty() && !text.startsWith("#") && !text.endsWith(":")) {
        assertThat(previous).as("the line above %s in %s", text, VALUES).startsWith("#");
      }
      previous = text;
    }
  }
}
