package io.paceline.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The main classes of the shipped modules. Importing them takes seconds, so the tests share one
 * import.
 */
final class CompiledProject {
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  static final List<Path> MODULES =
      find("<module>(?!tests/|tools/|examples)(.*)</module>", "pom.xml")
          .map(module -> ROOT.resolve(module.group(1)))
          .toList();
  static final JavaClasses CLASSES = importClasses();

  private CompiledProject() {}

  private static JavaClasses importClasses() {
    List<Path> outputs =
        MODULES.stream()
            .filter(module -> Files.exists(module.resolve("src/main/java")))
            .map(module -> module.resolve("target/classes"))
            .toList();
    assertThat(outputs).as("build the whole project first").allMatch(Files::exists);
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    return new ClassFileImporter().importPaths(outputs);
  }

  /** Returns the classes of the module in the given folder. */
  static JavaClasses classesOf(String module) {
    Path output = ROOT.resolve(module).resolve("target");
    return CLASSES.that(
        DescribedPredicate.describe("are in " + module, type -> fileOf(type).startsWith(output)));
  }

  static Path fileOf(JavaClass type) {
    return Path.of(type.getSource().orElseThrow().getUri());
  }

  /** Returns the matches of a regular expression in a file of the project. */
  static Stream<MatchResult> find(String pattern, String file) {
    try {
      return Pattern.compile(pattern).matcher(Files.readString(ROOT.resolve(file))).results();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
