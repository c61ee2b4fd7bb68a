package io.paceline.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The comments in {@code values.yaml} are the reference for the chart's values. */
class ChartValuesTest {
  private static final Path VALUES = Path.of("../../deploy/helm/paceline/values.yaml");

  @Test
  void every_value_has_a_comment() throws IOException {
    String previous = "";
    for (String line : Files.readAllLines(VALUES)) {
      String text = line.strip();
      // A key that only groups others needs no comment.
      if (!text.isEmpty() && !text.startsWith("#") && !text.endsWith(":")) {
        assertThat(previous).as("the line above %s in %s", text, VALUES).startsWith("#");
      }
      previous = text;
    }
  }
}
