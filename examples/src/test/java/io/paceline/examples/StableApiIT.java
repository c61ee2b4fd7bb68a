package io.paceline.examples;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.RealProgram;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.JavadocLikePackageFilter;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Exports;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of docs/api.md. */
class StableApiIT {
  private static final Path CURRENT = Path.of("target").toAbsolutePath();

  @Test
  void the_exported_packages_are_compatible_with_the_baseline() throws IOException {
    List<Path> baseline = libraries(RealProgram.API_BASELINE.pathIfInHistory());

    assertThat(exports(libraries(CURRENT))).containsAll(exports(baseline));
    assertThat(breakingChanges(compare(baseline, libraries(CURRENT)))).isEmpty();
  }

  @Test
  void a_removed_class_is_a_breaking_change() throws IOException {
    assertThat(breakingChanges(compare(libraries(CURRENT), jars(CURRENT, "gossip-core-.*"))))
        .contains("io.paceline.dns.DnsServer");
  }

  @Test
  void no_exported_type_is_a_record() throws IOException {
    assertThat(compare(libraries(CURRENT), libraries(CURRENT)))
        .isNotEmpty()
        .filteredOn(type -> type.getSuperclass().getSuperclassNew().equals("java.lang.Record"))
        .extracting(JApiClass::getFullyQualifiedName)
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-cp '%s:%s'",
        "-cp '%s' -p '%s' --add-modules io.paceline.dns,io.paceline.consul"
      })
  void an_example_compiled_at_the_baseline_runs_with_the_current_libraries(
      String paths, @TempDir Path directory) throws IOException {
    // Not its jar, whose manifest names the baseline's libraries.
    Path example = RealProgram.API_BASELINE.pathIfInHistory().resolve("classes");
    String libraries = path("(?!sidecar|jdk-resolver).*");
    try (ConsulProcess consul = ConsulProcess.startDev();
        Shell shell = new Shell(directory, Map.of())) {
      consul.put(
          "/v1/catalog/register",
          """
          {"Node": "db-1", "Address": "127.0.0.2", "Service": {"Service": "db", "Port": 5432}}
          """);

      String java = "java " + paths.formatted(example, libraries);
      assertThat(shell.run(java + " io.paceline.examples.ConsulDnsExample " + consul.http()))
          .contains("web.service.consul [8080]", "db.service.consul [5432]");
    }
  }

  private static String path(String pattern) throws IOException {
    return jars(CURRENT, pattern).stream().map(Path::toString).collect(joining(File.pathSeparator));
  }

  /** The public types of the packages that the old jars export. */
  private static List<JApiClass> compare(List<Path> old, List<Path> current) {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true); // optional dependencies
    for (String name : exports(old)) {
      options.getFilters().getIncludes().add(new JavadocLikePackageFilter(name, true));
    }
    List<JApiClass> types =
        new JarArchiveComparator(options).compare(archives(old), archives(current));
    // The member types of a package-private interface are public, but inaccessible.
    List<String> names = types.stream().map(JApiClass::getFullyQualifiedName).toList();
    return types.stream()
        .filter(type -> names.contains(type.getFullyQualifiedName().split("\\$")[0]))
        .toList();
  }

  private static String breakingChanges(List<JApiClass> types) {
    List<JApiClass> broken = new ArrayList<>(types);
    Options report = Options.newDefault();
    report.setOutputOnlyModifications(true);
    new OutputFilter(report).filter(broken); // drops the members that callers cannot access
    broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
    return broken.isEmpty() ? "" : new StdoutOutputGenerator(report, broken).generate();
  }

  private static List<String> exports(List<Path> jars) {
    return ModuleFinder.of(jars.toArray(Path[]::new)).findAll().stream()
        .flatMap(module -> module.descriptor().exports().stream())
        .filter(exports -> !exports.isQualified())
        .map(Exports::source)
        .toList();
  }

  private static List<JApiCmpArchive> archives(List<Path> jars) {
    return jars.stream().map(jar -> new JApiCmpArchive(jar.toFile(), "0.0.0")).toList();
  }

  private static List<Path> libraries(Path target) throws IOException {
    List<Path> jars = jars(target, "(gossip-core|dnssd-bridge|consul-agentless)-.*");
    assertThat(jars).hasSize(3);
    return jars;
  }

  private static List<Path> jars(Path target, String pattern) throws IOException {
    try (Stream<Path> files = Files.list(target.resolve("lib"))) {
      return files.filter(file -> file.getFileName().toString().matches(pattern)).toList();
    }
  }
}
