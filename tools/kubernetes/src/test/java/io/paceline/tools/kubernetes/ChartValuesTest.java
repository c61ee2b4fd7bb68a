package io.paceline.tools.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Generates the table of the chart's values from the comments in {@code values.yaml}. */
class ChartValuesTest {
  private static final Path VALUES = Path.of("../../deploy/helm/paceline/values.yaml");
  private static final Path REFERENCE = Path.of("../../docs/reference/kubernetes.md");
  private static final int INDENT = 2;

  @Test
  void reference_describes_every_value() throws IOException {
    StringBuilder table = new StringBuilder("| value | default | meaning |\n|---|---|---|\n");
    List<String> path = new ArrayList<>();
    List<String> comment = new ArrayList<>();
    for (String line : Files.readAllLines(VALUES)) {
      String text = line.strip();
      if (text.startsWith("#")) {
        comment.add(text.substring(1).strip());
        continue;
      }
      if (!text.isEmpty()) {
        String[] entry = text.split(":", 2);
        path.subList(line.indexOf(text) / INDENT, path.size()).clear();
        path.add(entry[0]);
        table.append(row(String.join(".", path), entry[1].strip(), String.join(" ", comment)));
      }
      comment.clear();
    }
    GeneratedPage.assertCurrent(REFERENCE, "values", table.toString());
  }

  /** A key that only groups others needs no comment, and has no row without one. */
  private static String row(String key, String value, String comment) {
    if (value.isEmpty() && comment.isEmpty()) {
      return "";
    }
    assertThat(comment).as("the comment above %s in %s", key, VALUES).isNotEmpty();
    String code = value.isEmpty() ? "" : "`" + value + "`";
    return "| `%s` | %s | %s |\n".formatted(key, code, GeneratedPage.cell(comment));
  }
}
