package io.paceline.examples;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Exports;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The promises of docs/api.md, tested with the packaged libraries. */
class StableApiIT {
  private static final String LIBRARIES = "(gossip-core|dnssd-bridge|consul-agentless)-.*";
  private static final String LIBRARIES_AND_DEPENDENCIES = "(?!sidecar|jdk-resolver).*";

  /** Not the examples' jar, whose manifest would add the libraries to the class path. */
  private static final String EXAMPLES = Path.of("target", "classes").toAbsolutePath().toString();

  @TempDir Path directory;

  @Test
  void japicmp_compares_exactly_the_exported_packages() throws IOException {
    String pom = Files.readString(Path.of("..", "pom.xml"));

    assertThat(Pattern.compile("<include>(io\\.paceline\\..*)</include>").matcher(pom).results())
        .map(include -> include.group(1))
        .containsExactlyInAnyOrderElementsOf(exportedPackages());
  }

  @Test
  void no_exported_type_is_a_record() throws Exception {
    assertThat(exportedTypes()).isNotEmpty().filteredOn(Class::isRecord).isEmpty();
  }

  @Test
  @Interop
  void an_example_runs_on_the_class_path() throws Exception {
    assertExampleRuns("--class-path", EXAMPLES + File.pathSeparator + libraryPath());
  }

  @Test
  @Interop
  void an_example_runs_on_the_module_path() throws Exception {
    assertExampleRuns(
        "--class-path=" + EXAMPLES,
        "--module-path=" + libraryPath(),
        "--add-modules=io.paceline.dns,io.paceline.consul");
  }

  private void assertExampleRuns(String... options) throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev();
        Shell shell = new Shell(directory, Map.of())) {
      consul.put(
          "/v1/catalog/register",
          """
          {"Node": "db-1", "Address": "192.0.2.1", "Service": {"Service": "db", "Port": 5432}}
          """);
      List<String> arguments = new ArrayList<>(List.of(options));
      arguments.addAll(List.of(ConsulDnsExample.class.getName(), consul.http()));

      assertThat(shell.java(arguments.toArray(String[]::new)).awaitExit(0))
          .contains("web.service.consul [8080]", "db.service.consul [5432]");
    }
  }

  private static List<Class<?>> exportedTypes() throws Exception {
    List<String> packages = exportedPackages();
    List<Class<?>> types = new ArrayList<>();
    for (Path library : jars(LIBRARIES)) {
      for (String name : classNames(library)) {
        Class<?> type = Class.forName(name, false, StableApiIT.class.getClassLoader());
        if (packages.contains(type.getPackageName()) && isAccessible(type)) {
          types.add(type);
        }
      }
    }
    return types;
  }

  /** A member type of a package-private interface is public, but inaccessible. */
  private static boolean isAccessible(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return Modifier.isPublic(type.getModifiers()) && (outer == null || isAccessible(outer));
  }

  private static List<String> classNames(Path library) throws IOException {
    try (JarFile jar = new JarFile(library.toFile())) {
      return jar.stream()
          .map(JarEntry::getName)
          .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
          .map(name -> name.replace(".class", "").replace('/', '.'))
          .toList();
    }
  }

  private static List<String> exportedPackages() throws IOException {
    return ModuleFinder.of(jars(LIBRARIES).toArray(Path[]::new)).findAll().stream()
        .flatMap(module -> module.descriptor().exports().stream())
        .filter(exports -> !exports.isQualified())
        .map(Exports::source)
        .toList();
  }

  private static String libraryPath() throws IOException {
    return jars(LIBRARIES_AND_DEPENDENCIES).stream()
        .map(Path::toString)
        .collect(joining(File.pathSeparator));
  }

  private static List<Path> jars(String pattern) throws IOException {
    try (Stream<Path> files = Files.list(Path.of("target", "lib").toAbsolutePath())) {
      return files.filter(file -> file.getFileName().toString().matches(pattern)).toList();
    }
  }
}
