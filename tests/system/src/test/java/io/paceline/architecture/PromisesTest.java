package io.paceline.architecture;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Cross-checks the numbered specification rules and security promises against the tests annotated
 * with those numbers. It's up to reviewers to judge whether a test actually proves its promise.
 */
class PromisesTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Path SPECIFICATION = ROOT.resolve("docs/specification.md");

  /** Maps each promise number to the names of the test classes that cover it. */
  private static final Map<String, Set<String>> TESTS = new TreeMap<>();

  /** The rule numbers cited in comments, such as "rule M3" or "rules M3 and M4". */
  private static final Set<String> CITED = new TreeSet<>();

  /** Scans source files rather than classes, so that the other modules don't have to be built. */
  @BeforeAll
  static void readSources() throws IOException {
    for (String module : find("<module>(.*)</module>", Files.readString(ROOT.resolve("pom.xml")))) {
      Path sources = ROOT.resolve(module).resolve("src");
      try (Stream<Path> files = Files.exists(sources) ? Files.walk(sources) : Stream.empty()) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          read(file);
        }
      }
    }
  }

  private static void read(Path file) throws IOException {
    String source = Files.readString(file);
    String className = file.getFileName().toString().replace(".java", "");
    for (String arguments : find("(?m)^ *@Promise\\(([^)]*)\\)", source)) {
      for (String number : find("\"([^\"]*)\"", arguments)) {
        TESTS.computeIfAbsent(number, _ -> new TreeSet<>()).add(className);
      }
    }
    for (String citation : find("[Rr]ules?[\\s*/]+([A-Z]\\d+(?: and [A-Z]\\d+)?)\\b", source)) {
      CITED.addAll(List.of(citation.split(" and ", -1)));
    }
  }

  @Test
  void each_promise_has_a_test_and_each_annotation_names_a_promise() throws IOException {
    List<String> promises = promises();

    assertThat(promises).doesNotHaveDuplicates();
    assertThat(TESTS.keySet())
        .as("the numbers in @Promise annotations, compared with %s", SPECIFICATION)
        .containsExactlyInAnyOrderElementsOf(promises);
  }

  @Test
  void comments_cite_only_rules_that_exist() throws IOException {
    assertThat(CITED).isNotEmpty().isSubsetOf(promises());
  }

  @Test
  void the_specification_names_the_tests_of_each_rule() throws IOException {
    String page =
        Pattern.compile("(?ms)(^### ([A-Z]\\d+)\\.[^\\n]*(?:\\n(?!#)[^\\n]*)*?\\n\\*Tests:\\*).*?$")
            .matcher(Files.readString(SPECIFICATION))
            .replaceAll(rule -> "$1 " + testsOf(rule.group(2)));

    assertThat(find("(?m)^(\\*Tests:\\*)", page))
        .as("one list of tests for each rule")
        .hasSameSizeAs(find("(?m)^### ([A-Z]\\d+)\\.", page));
    GeneratedPage.assertFileIsCurrent(SPECIFICATION, page);
  }

  private static String testsOf(String number) {
    return TESTS.getOrDefault(number, Set.of()).stream()
        .map(className -> "`" + className + "`")
        .collect(joining(", "));
  }

  private static List<String> promises() throws IOException {
    String page = Files.readString(SPECIFICATION);
    List<String> numbers = new ArrayList<>(find("(?m)^### ([A-Z]\\d+)\\.", page));
    numbers.addAll(find("\\*\\*([A-Z]\\d+)\\.\\*\\*", page));
    return numbers;
  }

  /** Returns the first group of each match. */
  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
