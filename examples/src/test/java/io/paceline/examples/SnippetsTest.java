package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every Java snippet of a README or a guide is a region of an example, so that it compiles. A
 * snippet is preceded by {@code <!-- Orders#file -->}: the class, and the region's name.
 */
class SnippetsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final List<String> SOURCES =
      List.of("examples/src", "examples/spring/src", "tools/simulator/src");
  private static final Pattern SNIPPET =
      Pattern.compile("(?:<!-- (\\w+)#(\\w+) -->\\s*)?```java\\R(.*?)```", Pattern.DOTALL);
  private static final Pattern JAVADOC_SNIPPET =
      Pattern.compile("<!-- (\\w+)#(\\w+) -->\\s*<pre>\\{@code\\R(.*?)}</pre>", Pattern.DOTALL);

  /**
   * Matches a Maven command that fails in PowerShell, which ends an unquoted option at a dot or a
   * comma. Version 5.1, which comes with Windows, also lacks {@code &&}.
   */
  private static final Pattern NOT_FOR_POWERSHELL =
      Pattern.compile("\\bmvn\\b[^`\\n]* (-[DP][^ `\\n]*[.,]|&&)");

  @Test
  void maven_commands_can_be_pasted_into_powershell() throws IOException {
    List<Path> pages = new ArrayList<>(readmes());
    pages.add(ROOT.resolve("CONTRIBUTING.md"));
    for (Path page : pages) {
      assertThat(
              NOT_FOR_POWERSHELL.matcher(Files.readString(page)).results().map(MatchResult::group))
          .as("commands in %s", page)
          .isEmpty();
    }
  }

  @Test
  void snippets_are_the_regions_that_they_name() throws IOException {
    int snippets = 0;
    for (Path readme : readmes()) {
      Matcher snippet = SNIPPET.matcher(Files.readString(readme));
      while (snippet.find()) {
        snippets++;
        assertThat(snippet.group(1)).as("a snippet of %s names no region", readme).isNotNull();
        assertThat(snippet.group(3))
            .as("%s, %s#%s", readme, snippet.group(1), snippet.group(2))
            .isEqualTo(region(snippet.group(1), snippet.group(2)));
      }
    }
    assertThat(snippets).as("snippets found").isPositive();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tools/site/overview.html",
        "catalog/src/main/java/io/paceline/catalog/ServiceInstance.java",
        "catalog/src/main/java/io/paceline/catalog/balancer/ServiceChoosers.java"
      })
  void javadoc_snippet_is_the_region_that_it_names(String file) throws IOException {
    String text = Files.readString(ROOT.resolve(file)).replaceAll("(?m)^ \\* ?", "");
    Matcher snippet = JAVADOC_SNIPPET.matcher(text);

    assertThat(snippet.find()).as("has a snippet that names a region").isTrue();
    assertThat(snippet.group(3)).isEqualTo(region(snippet.group(1), snippet.group(2)));
  }

  @Test
  void each_example_compiles_when_it_is_copied_alone(@TempDir Path classes) throws IOException {
    String libraries =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !Path.of(entry).toAbsolutePath().startsWith(ROOT.resolve("examples")))
            .collect(Collectors.joining(File.pathSeparator));
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    List<String> options = List.of("-proc:none", "-cp", libraries, "-d", classes.toString());
    // Share the file manager, so that the libraries are opened only once.
    try (StandardJavaFileManager manager = javac.getStandardFileManager(null, null, UTF_8);
        Stream<Path> files = Files.walk(ROOT.resolve("examples/src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        var task =
            javac.getTask(null, manager, null, options, null, manager.getJavaFileObjects(file));
        assertThat(task.call()).as("javac %s", file).isTrue();
      }
    }
  }

  private static List<Path> readmes() throws IOException {
    List<Path> readmes = new ArrayList<>(List.of(ROOT.resolve("README.md")));
    for (Path folder : List.of(ROOT, ROOT.resolve("adapters"), ROOT.resolve("tools"))) {
      try (Stream<Path> modules = Files.list(folder)) {
        modules
            .map(module -> module.resolve("README.md"))
            .filter(Files::exists)
            .forEach(readmes::add);
      }
    }
    try (Stream<Path> guides = Files.walk(ROOT.resolve("docs"))) {
      guides.filter(guide -> guide.toString().endsWith(".md")).forEach(readmes::add);
    }
    return readmes;
  }

  /** An example is a program, or a test such as a user would write with the simulator. */
  private static Path source(String example) throws IOException {
    for (String folder : SOURCES) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
        Optional<Path> source = files.filter(file -> file.endsWith(example + ".java")).findFirst();
        if (source.isPresent()) {
          return source.get();
        }
      }
    }
    throw new AssertionError("there is no example " + example);
  }

  private static String region(String example, String name) throws IOException {
    List<String> lines = new ArrayList<>();
    boolean inside = false;
    for (String line : Files.readAllLines(source(example))) {
      if (line.strip().equals("// endregion")) {
        inside = false;
      } else if (inside) {
        lines.add(line);
      } else if (line.strip().equals("// region " + name)) {
        inside = true;
      }
    }
    assertThat(lines).as("region %s of %s", name, example).isNotEmpty();
    // The formatter may put an empty line before the end of a region.
    return String.join("\n", lines).stripTrailing().stripIndent() + "\n";
  }
}
