package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Exports;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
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
  private static final String EXAMPLES = Path.of("target", "classes").toString();

  private static final String DB_IN_CONSUL =
      """
      [{"Node": {"Node": "db-1", "Address": "192.0.2.1", "Datacenter": "dc1"},
        "Service": {"ID": "db", "Service": "db", "Port": 5432}}]
      """;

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
  void an_example_runs_on_the_class_path() throws Exception {
    assertExampleRuns("--class-path", EXAMPLES + File.pathSeparator + libraryPath());
  }

  @Test
  void an_example_runs_on_the_module_path() throws Exception {
    assertExampleRuns(
        "--class-path=" + EXAMPLES,
        "--module-path=" + libraryPath(),
        "--add-modules=io.paceline.dns,io.paceline.consul");
  }

  private void assertExampleRuns(String... options) throws Exception {
    HttpServer consul =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    consul.createContext("/v1/health/service/db", StableApiIT::respondWithDb);
    consul.start();
    try {
      List<String> arguments = new ArrayList<>(List.of(options));
      arguments.add(ConsulDnsExample.class.getName());
      arguments.add("127.0.0.1:" + consul.getAddress().getPort());

      assertThat(runJava(arguments))
          .contains("web.service.consul [8080]", "db.service.consul [5432]");
    } finally {
      consul.stop(0);
    }
  }

  private static void respondWithDb(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().add("X-Consul-Index", "1");
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(DB_IN_CONSUL.getBytes(UTF_8));
    }
  }

  /** The output of a program that must succeed. */
  private String runJava(List<String> arguments) throws Exception {
    Path output = directory.resolve("output");
    ProcessBuilder java =
        new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    java.command().addAll(arguments);
    Process process = java.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    if (!process.waitFor(2, TimeUnit.MINUTES)) {
      process.destroyForcibly().waitFor();
    }
    assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    return Files.readString(output);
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
    try (Stream<Path> files = Files.list(Path.of("target", "lib"))) {
      return files.filter(file -> file.getFileName().toString().matches(pattern)).toList();
    }
  }
}
