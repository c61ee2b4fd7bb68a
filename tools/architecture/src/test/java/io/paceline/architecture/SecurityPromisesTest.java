package io.paceline.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the numbered security promises with the tests that are annotated with them. Whether a
 * test proves its promise is for a reviewer to judge.
 */
class SecurityPromisesTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Path PAGE = ROOT.resolve("docs/reference/security-promises.md");

  @Test
  void each_promise_has_a_test_and_each_annotation_names_a_promise() throws IOException {
    List<String> promises = find("(?m)^\\| ([A-Z]\\d+) \\|", Files.readString(PAGE));

    assertThat(promises).isNotEmpty().doesNotHaveDuplicates();
    assertThat(annotatedNumbers())
        .as("the numbers in @Promise annotations, compared with %s", PAGE)
        .containsExactlyInAnyOrderElementsOf(promises);
  }

  /** Reads the sources, so that the other modules need not be built. */
  private static Set<String> annotatedNumbers() throws IOException {
    Set<String> numbers = new TreeSet<>();
    for (String module : find("<module>(.*)</module>", Files.readString(ROOT.resolve("pom.xml")))) {
      Path tests = ROOT.resolve(module).resolve("src/test/java");
      try (Stream<Path> files = Files.exists(tests) ? Files.walk(tests) : Stream.empty()) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          for (String arguments : find("(?m)^ *@Promise\\(([^)]*)\\)", Files.readString(file))) {
            numbers.addAll(find("\"([^\"]*)\"", arguments));
          }
        }
      }
    }
    return numbers;
  }

  /** Returns the first group of each match. */
  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
