package io.paceline.architecture;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the threat model and the limits with security-promises.txt, and that table with the test
 * sources. A program cannot tell a promise from advice, so every sentence and table row of these
 * pages needs a row. Whether a test proves its promise is for a reviewer to judge.
 */
class SecurityPromisesTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final List<String> PAGES =
      List.of("docs/explanation/security.md", "docs/reference/limits.md");
  private static final Path TABLE = Path.of("src/test/resources/security-promises.txt");
  private static final Set<String> NO_PROMISE = Set.of("advice", "explanation", "limitation");

  /** Tests have various annotations, but only their names have underscores. */
  private static final Pattern TEST_METHOD = Pattern.compile("\\bvoid\\s+([a-z]\\w*_\\w+)\\(");

  /** The beginnings of statements, and their tests or the reason why they need none. */
  private record Row(List<String> quotes, List<String> evidence) {}

  @Test
  void every_statement_of_the_page_has_a_row() throws IOException {
    List<String> quotes = quotes();

    assertThat(statements().filter(statement -> quotes.stream().noneMatch(statement::startsWith)))
        .as("statements without a row in %s", TABLE)
        .isEmpty();
  }

  @Test
  void every_quote_begins_exactly_one_statement() throws IOException {
    List<String> statements = statements().toList();

    assertThat(quotes())
        .doesNotHaveDuplicates()
        .filteredOn(quote -> statements.stream().filter(s -> s.startsWith(quote)).count() != 1)
        .as("outdated or ambiguous quotes in %s", TABLE)
        .isEmpty();
  }

  @Test
  void every_row_names_tests_that_exist_or_says_why_it_is_no_promise() throws IOException {
    Set<String> tests = tests();
    List<Row> rows = rows();

    assertThat(rows).filteredOn(row -> row.evidence().isEmpty()).isEmpty();
    assertThat(rows.stream().flatMap(row -> row.evidence().stream()).collect(toSet()))
        .filteredOn(named -> !tests.contains(named) && !NO_PROMISE.contains(named))
        .as("unknown tests in %s", TABLE)
        .isEmpty();
  }

  /** The sentences and table rows, without headings, code blocks, links and emphasis. */
  private static Stream<String> statements() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String page : PAGES) {
      lines.addAll(Files.readAllLines(ROOT.resolve(page)));
    }
    String text =
        String.join("\n", lines)
            .replaceAll("(?ms)^```.*?^```$", "")
            .replaceAll("(?m)^(#|\\|.*\\n\\|---).*", "")
            .replaceAll("\\[([^\\]]*)\\]\\([^)]*\\)", "$1")
            .replace("**", "");
    return Stream.of(text.split("\\n\\n|\\n- |\\n(?=\\|)", -1))
        .map(block -> block.strip().replaceAll("\\s+", " ").replaceFirst("^- ", ""))
        .flatMap(
            block ->
                block.startsWith("|") ? Stream.of(block) : Stream.of(block.split("(?<=\\.) ", -1)))
        .filter(statement -> !statement.isEmpty());
  }

  private static List<String> quotes() throws IOException {
    return rows().stream().flatMap(row -> row.quotes().stream()).toList();
  }

  private static List<Row> rows() throws IOException {
    List<Row> rows = new ArrayList<>();
    for (String paragraph : String.join("\n", Files.readAllLines(TABLE)).split("\\n\\n", -1)) {
      Row row = new Row(new ArrayList<>(), new ArrayList<>());
      for (String line : paragraph.lines().filter(line -> !line.startsWith("#")).toList()) {
        (line.startsWith(" ") ? row.evidence() : row.quotes()).add(line.strip());
      }
      if (!row.quotes().isEmpty() || !row.evidence().isEmpty()) {
        rows.add(row);
      }
    }
    return rows;
  }

  /** As {@code Class#method}. It reads the sources, so the other modules need not be built. */
  private static Set<String> tests() throws IOException {
    Set<String> tests = new HashSet<>();
    String pom = Files.readString(ROOT.resolve("pom.xml"));
    for (var module : Pattern.compile("<module>(.*)</module>").matcher(pom).results().toList()) {
      Path sources = ROOT.resolve(module.group(1)).resolve("src/test/java");
      try (Stream<Path> files = Files.exists(sources) ? Files.walk(sources) : Stream.empty()) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          String type = file.getFileName().toString().replace(".java", "");
          TEST_METHOD
              .matcher(Files.readString(file))
              .results()
              .forEach(method -> tests.add(type + "#" + method.group(1)));
        }
      }
    }
    return tests;
  }
}
