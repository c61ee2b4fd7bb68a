package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Interop;
import io.paceline.testing.Repository;
import io.paceline.testing.Shell;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the opening example of a module's README with only the jars that an application gets by
 * depending on that module. Maven's dependency graph says which those are: it omits the optional
 * dependencies of a dependency.
 */
class StandaloneModulesIT {
  private static final Path TARGET = Path.of("target").toAbsolutePath();
  private static final Pattern SNIPPET = Pattern.compile("<!-- (\\w+)#\\w+ -->");

  /** {@code group:artifact:jar[:classifier]:version:scope}, in parentheses if it is a duplicate. */
  private static final String NODE = "\"\\(?[^:]+:([^:]+):jar:(?:([^:]+):)?(\\d[^:]*):[^\"]*\"";

  private static final Pattern EDGE = Pattern.compile("(?m)^\\s*" + NODE + " -> " + NODE);

  @TempDir Path directory;

  @Test
  void gossip_core_runs_alone() throws IOException {
    assertThat(runAlone("gossip-core", Map.of()))
        .contains(
            "a {role=db}", "b {role=web}", "JOINED b", "deployed orders 1.4.2", "b says hello");
  }

  @Test
  void dnssd_bridge_runs_alone() throws IOException {
    assertThat(runAlone("dnssd-bridge", Map.of())).contains("8080");
  }

  @Test
  @Interop
  void consul_agentless_runs_alone() throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev()) {
      assertThat(runAlone("consul-agentless", Map.of("CONSUL_HTTP_ADDR", consul.http())))
          .contains("http://127.0.0.1:8080/");
    }
  }

  @Test
  void the_core_modules_depend_neither_on_each_other_nor_on_optional_libraries()
      throws IOException {
    List<String> modules = List.of("gossip-core", "dnssd-bridge", "consul-agentless");
    for (String module : modules) {
      assertThat(jars(module))
          .noneMatch(jar -> jar.matches("(micrometer|httpclient|jmdns)-.*"))
          .filteredOn(jar -> modules.stream().anyMatch(jar::contains))
          .hasSize(1);
    }
  }

  @Test
  @Extended
  void jlink_accepts_paceline() throws IOException {
    String modulePath =
        jars("paceline").stream()
            .map(jar -> TARGET.resolve("lib").resolve(jar).toString())
            .collect(Collectors.joining(File.pathSeparator));
    Path image = directory.resolve("image");

    run(
        "jlink",
        Path.of(System.getProperty("java.home")),
        "--module-path=" + modulePath,
        "--add-modules=io.paceline",
        "--output=" + image);

    assertThat(
            run(
                "java",
                image,
                "-cp",
                TARGET.resolve("classes").toString(),
                DnsExample.class.getName()))
        .contains("8080");
  }

  private String run(String program, Path javaHome, String... arguments) throws IOException {
    var command = new ProcessBuilder(javaHome.resolve("bin").resolve(program).toString());
    command.command().addAll(List.of(arguments));
    ChildProcess process = ChildProcess.start(command, directory.resolve(program + ".log"));
    assertThat(process.awaitExit()).as(process::output).isZero();
    return process.output();
  }

  private String runAlone(String module, Map<String, String> environment) throws IOException {
    String readme = Files.readString(Repository.ROOT.resolve(module).resolve("README.md"));
    String example = SNIPPET.matcher(readme).results().findFirst().orElseThrow().group(1);
    // Avoid the examples jar, because its manifest adds every library.
    List<String> classPath = new ArrayList<>(List.of(TARGET.resolve("classes").toString()));
    for (String jar : jars(module)) {
      Path file = TARGET.resolve("lib").resolve(jar);
      assertThat(file).exists();
      classPath.add(file.toString());
    }
    try (Shell shell = new Shell(directory, environment)) {
      String main = "io.paceline.examples." + example;
      return shell.java("-cp", String.join(File.pathSeparator, classPath), main).awaitExit(0);
    }
  }

  /** Returns the file names of the module's jar and of its transitive dependencies. */
  private static Set<String> jars(String module) throws IOException {
    List<Edge> graph =
        EDGE.matcher(Files.readString(TARGET.resolve("dependencies.dot")))
            .results()
            .map(Edge::of)
            .toList();
    Set<String> jars = new TreeSet<>();
    String artifact = module.equals("paceline") ? module : "paceline-" + module;
    follow(
        graph.stream().filter(e -> e.to.equals(artifact)).findFirst().orElseThrow(), graph, jars);
    return jars;
  }

  private static void follow(Edge edge, List<Edge> graph, Set<String> jars) {
    if (jars.add(edge.jar)) {
      graph.stream().filter(e -> e.from.equals(edge.to)).forEach(e -> follow(e, graph, jars));
    }
  }

  /** A dependency between two artifact IDs, with the file name of the second artifact. */
  private record Edge(String from, String to, String jar) {
    static Edge of(MatchResult line) {
      String classifier = line.group(5) == null ? "" : "-" + line.group(5);
      String jar = line.group(4) + "-" + line.group(6) + classifier + ".jar";
      return new Edge(line.group(1), line.group(4), jar);
    }
  }
}
