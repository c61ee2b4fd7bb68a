package io.paceline.system.applications;

import static io.paceline.system.applications.SampleLauncher.finish;
import static io.paceline.system.applications.SampleLauncher.newLog;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the libraries on the class paths that Maven and Gradle resolve for applications (decision
 * 19).
 */
@Extended
@Tag("applications")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClassPathsIT {
  private static final SampleApp STANDALONE =
      new SampleApp("plain", "standalone", "app.Application");
  private static final SampleApp BOOT_3 =
      new SampleApp("plain", "boot-3,webflux", "app.Application");
  private static final SampleApp OLDEST = new SampleApp("clients", "oldest", "app.Clients");
  private static final SampleApp GRADLE = new SampleApp("gradle", "", "app.Shop");

  private static final String CONSUL = "127.0.0.1:8500";
  private static final String COMPLAINT =
      "(?m)^WARNING:|^SLF4J|ERROR|NoClassDefFound|NoSuch(Method|Field)|instead of epoll";

  @AutoClose private final IsolatedHost host = new IsolatedHost();

  ClassPathsIT() throws IOException {
    host.start(RealProgram.CONSUL.path().toString(), "agent", "-dev", "-bind=127.0.0.1")
        .awaitOutput("Synced node info");
  }

  @Test
  void runs_with_the_oldest_supported_libraries() throws IOException {
    assertWorks(java(STANDALONE.javaArguments(OLDEST.libraries())));
  }

  @Test
  void runs_with_the_netty_4_1_of_spring_boot_3() throws IOException {
    assertThat(BOOT_3.libraries())
        .filteredOn(jar -> jar.contains("/io/netty/"))
        .isNotEmpty()
        .allMatch(jar -> jar.contains("/4.1."));
    assertWorks(java("class path with Netty 4.1", BOOT_3.javaArguments()));
  }

  @Test
  void runs_where_gradle_has_upgraded_a_part_of_netty_4_1() throws IOException {
    assertThat(jar(GRADLE, "netty-handler")).contains("/4.2.");
    assertThat(jar(GRADLE, "netty-resolver-dns")).contains("/4.1.");

    assertThat(run(java(GRADLE.javaArguments()), 0)).contains("shop says hello");
    assertWorks(java(STANDALONE.javaArguments(GRADLE.libraries())));
    assertAdaptersWork(GRADLE.libraries());
    assertThat(Linkage.unresolved(GRADLE.libraries())).isEmpty();
  }

  /** Netty and OkHttp have moved classes to new artifacts, so an old jar can hide them. */
  @Test
  void gradle_resolves_each_class_only_once() throws IOException {
    Map<String, String> jarsByClass = new HashMap<>();
    for (String library : GRADLE.libraries()) {
      try (var jar = new ZipFile(library)) {
        jar.stream()
            .map(ZipEntry::getName)
            .filter(name -> name.matches("(io|okhttp3|okio)/.*\\.class"))
            .forEach(name -> assertThat(jarsByClass.put(name, library)).as(library).isNull());
      }
    }
    assertThat(jarsByClass)
        .containsKeys("io/netty/handler/codec/DecoderException.class", "okhttp3/Call.class");
  }

  @Test
  void runs_in_a_shaded_jar() throws IOException {
    assertWorks(java("class path", List.of("-jar", STANDALONE.build() + "/shaded.jar")));
  }

  @Test
  void runs_without_a_jvm_option_and_without_a_warning() throws IOException {
    List<String> command = ChildProcess.java("-Xmx256m");
    command.addAll(STANDALONE.javaArguments());
    command.add(CONSUL);
    assertWorks(command);
  }

  @Test
  void runs_on_the_module_path() throws IOException {
    String architecture = System.getProperty("os.arch").equals("aarch64") ? "aarch_64" : "x86_64";
    List<String> arguments =
        List.of(
            "--module-path=" + STANDALONE.classPath(STANDALONE.libraries()),
            "--add-modules=io.netty.transport.epoll.linux." + architecture,
            "--module=app/app.Application");
    assertWorks(java("module path", arguments));
  }

  @Test
  void runs_under_blockhound() throws IOException {
    SampleApp app = new SampleApp("plain", "standalone,blockhound", "app.Application");
    List<String> arguments = new ArrayList<>(app.javaArguments());
    arguments.add(0, "-javaagent:" + jar(app, "blockhound"));
    arguments.add(0, "-XX:+AllowRedefinitionToAddDeleteMethods");
    assertWorks(java(arguments));
  }

  @Test
  void watches_and_checks_do_not_stay_in_the_trace_that_started_them() throws IOException {
    SampleApp app = new SampleApp("traced", "opentelemetry", "app.Traced");
    List<String> arguments = new ArrayList<>(app.javaArguments());
    arguments.add(0, "-javaagent:" + jar(app, "opentelemetry-javaagent"));
    for (String signal : List.of("traces", "metrics", "logs")) {
      arguments.add(0, "-Dotel." + signal + ".exporter=none");
    }
    assertThat(run(java(arguments), 0))
        .contains(
            "an ordinary task is traced",
            "a Consul watch is not traced",
            "a gossip watch is not traced",
            "a health check is not traced");
  }

  @Test
  void the_adapters_work_with_the_dependencies_of_ecwid_and_retrofit() throws IOException {
    assertAdaptersWork(OLDEST.libraries());
  }

  @Test
  void references_resolve_with_the_oldest_supported_libraries() throws IOException {
    // The probe has a fallback for this method.
    assertLinksExceptFor(OLDEST, "^\\S+/HttpProbe.*setStrictLineParsing");
  }

  @Test
  void references_resolve_with_spring_boot_3() throws IOException {
    assertThat(Linkage.unresolved(BOOT_3.libraries())).isEmpty();
  }

  @Test
  void references_resolve_with_spring_boot_4_except_for_the_excluded_dns_libraries()
      throws IOException {
    assertLinksExceptFor(
        new SampleApp("spring", "boot-4,gateway,paceline", "app.Gateway"),
        " needs (org/xbill|com/github/benmanes/caffeine)/");
  }

  /** Frameworks prefer any of these HTTP clients to the JDK's when they find it (decision 13). */
  @Test
  void brings_no_logging_backend_and_no_http_client() throws IOException {
    assertThat(STANDALONE.libraries())
        .map(jar -> Path.of(jar).getFileName().toString())
        .filteredOn(jar -> !jar.matches("slf4j-(api|simple)-.*")) // the application's own
        .noneMatch(jar -> jar.matches(".*(slf4j|logback|log4j|commons-logging).*"))
        .noneMatch(jar -> jar.matches("(httpclient|httpcore|okhttp|jetty|reactor-netty|vertx).*"));
  }

  @Test
  void brings_neither_the_protobuf_nor_the_marshalling_codec() throws IOException {
    assertThat(STANDALONE.libraries())
        .noneMatch(jar -> jar.matches(".*/netty-codec-(protobuf|marshalling)/.*"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty-codec-http2", "gson", "caffeine"})
  void a_missing_library_is_named_at_startup(String artifact) throws IOException {
    List<String> libraries = new ArrayList<>(STANDALONE.libraries());
    libraries.remove(jar(STANDALONE, artifact));
    assertFailsToStart(java(STANDALONE.javaArguments(libraries)), "needs .*:" + artifact + ",");
  }

  @Test
  void the_dnsjava_2_of_hadoop_is_rejected_at_startup() throws IOException {
    SampleApp app = new SampleApp("plain", "standalone,dnsjava-2", "app.Application");

    assertThat(run(java(app.javaArguments()), 1))
        .containsPattern("IllegalStateException: .*needs dnsjava:dnsjava 3.4.0 or newer")
        .doesNotContain("DNS runs");
  }

  @Test
  void the_gson_of_ecwids_client_is_rejected_at_startup() throws IOException {
    SampleApp app = new SampleApp("clients", "gson-of-ecwid", "app.Clients");

    assertThat(run(java(OLDEST.javaArguments(withFirst(jar(app, "gson"), OLDEST))), 1))
        .containsPattern("IllegalStateException: .*needs com.google.code.gson:gson 2.13.1 or newer")
        .doesNotContain("registered");
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty-codec", "netty-handler"})
  void mixed_netty_versions_are_rejected_at_startup(String artifact) throws IOException {
    assertFailsToStart(
        java(withFirst(jar(BOOT_3, artifact))),
        "one version of io.netty, but found netty-common 4.2.* and " + artifact + " 4.1");
  }

  /** The classes of a merged jar have lost their versions, so the startup check passes. */
  @Test
  void an_undetected_mix_of_netty_versions_is_not_blamed_on_the_network(@TempDir Path folder)
      throws IOException {
    Path codec = Files.copy(Path.of(jar(BOOT_3, "netty-codec")), folder.resolve("codec.jar"));
    try (FileSystem files = FileSystems.newFileSystem(codec)) {
      Files.delete(files.getPath("META-INF/MANIFEST.MF"));
    }
    ChildProcess program = host.start(java(withFirst(codec.toString())), newLog("class-path"));
    try {
      String problem = "the class path has a missing or incompatible jar: java.lang.";
      for (String line : List.of(problem + ".*; stopping", "critical.*" + problem)) {
        program.await(line, () -> Pattern.compile(line).matcher(program.output()).find());
      }
      assertThat(program.output()).doesNotContainPattern("network path|no response|not connect");
    } finally {
      program.kill();
    }
  }

  @Test
  void a_shaded_jar_with_dnsjavas_service_file_asks_to_exclude_it(@TempDir Path folder)
      throws IOException {
    String services = "META-INF/services/java.net.spi.InetAddressResolverProvider";
    Path merged = Files.copy(STANDALONE.build().resolve("shaded.jar"), folder.resolve("app.jar"));
    try (FileSystem from = FileSystems.newFileSystem(Path.of(jar(STANDALONE, "dnsjava")));
        FileSystem to = FileSystems.newFileSystem(merged)) {
      Files.write(to.getPath(services), Files.readAllBytes(from.getPath(services)));
    }
    assertFailsToStart(
        java("class path", List.of("-jar", merged.toString())), "exclude " + services);
  }

  private void assertWorks(List<String> command) throws IOException {
    assertThat(run(command, 0))
        .contains("gossip runs", "checks run", "DNS runs", "Consul is read", "resolved localhost")
        .doesNotContainPattern(COMPLAINT);
  }

  private void assertAdaptersWork(List<String> libraries) throws IOException {
    assertThat(run(java(OLDEST.javaArguments(libraries)), 0))
        .containsPattern("registered .*owner=test")
        .contains("leader \"127.0.0.1:8300\"")
        .doesNotContainPattern(COMPLAINT);
  }

  private void assertFailsToStart(List<String> command, String message) throws IOException {
    assertThat(run(command, 1))
        .containsPattern("thread \"main\" java.lang.IllegalStateException: .*" + message)
        .doesNotContain("gossip runs");
  }

  /** The exceptions must be reported, which proves that the check works. */
  private static void assertLinksExceptFor(SampleApp app, String exceptions) throws IOException {
    assertThat(Linkage.unresolved(app.libraries()))
        .isNotEmpty()
        .allMatch(Pattern.compile(exceptions).asPredicate());
  }

  private String run(List<String> command, int status) throws IOException {
    return finish(host.start(command, newLog("class-path")), status);
  }

  /** Returns the arguments for the standalone application, with a jar before its own libraries. */
  private static List<String> withFirst(String jar) throws IOException {
    return STANDALONE.javaArguments(withFirst(jar, STANDALONE));
  }

  private static List<String> withFirst(String jar, SampleApp app) throws IOException {
    List<String> libraries = new ArrayList<>(app.libraries());
    libraries.add(0, jar);
    return libraries;
  }

  /** Returns a command with the options that suit either line of Netty. */
  private static List<String> java(List<String> arguments) throws IOException {
    return java("class path with Netty 4.1", arguments);
  }

  /** Returns a command with the options from a row of the table in the reference. */
  private static List<String> java(String row, List<String> arguments) throws IOException {
    List<String> options =
        Files.readAllLines(Repository.ROOT.resolve("docs/guide/java.md")).stream()
            .filter(line -> line.startsWith("| " + row + " |"))
            .flatMap(line -> Pattern.compile("--(?!add-modules)[^` ]+").matcher(line).results())
            .map(MatchResult::group)
            .toList();
    List<String> command = ChildProcess.java("-Xmx256m");
    command.addAll(options);
    command.addAll(arguments);
    command.add(CONSUL);
    return command;
  }

  private static String jar(SampleApp app, String artifact) throws IOException {
    return app.libraries().stream()
        .filter(jar -> jar.contains("/" + artifact + "/"))
        .findFirst()
        .orElseThrow();
  }
}
