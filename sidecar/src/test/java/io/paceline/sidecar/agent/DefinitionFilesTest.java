package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.paceline.catalog.registry.HealthCheck;
import io.paceline.http.internal.registration.Registration;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class DefinitionFilesTest {
  @TempDir private Path files;

  private DefinitionFiles directory;

  @BeforeEach
  void open() {
    directory = DefinitionFiles.of(Agents.options("--service-dir " + files)).orElseThrow();
  }

  @Test
  void json_and_yaml_definitions_are_equivalent() throws IOException {
    write(
        "a.json",
        """
        {"service": {"name": "web", "id": "w1", "port": 80, "tags": ["v1"],
        \t"meta": {"version": "2"}, "check": {"id": "up", "ttl": "10s", "notes": "1"}}}
        """);
    write(
        "b.yaml",
        """
        services:
          - {name: web, id: w2, port: 80, tags: [v1], meta: {version: "2"}}
          - name: db
            port: 5432
            meta: {path: /}
            checks: [{tcp: "127.0.0.1:5432", interval: 10s}]
        """);
    write("ignored.txt", "zork");
    Map<String, Registration> read = directory.read().services();
    assertThat(read.keySet()).containsExactly("w1", "w2", "db");
    Registration json = service(read, "w1");
    assertThat(json.instance().toBuilder().id("w2").build())
        .isEqualTo(service(read, "w2").instance());
    assertThat(json.checks()).singleElement().matches(check -> check.isTtl());
    assertThat(service(read, "db").checks()).hasSize(1);
    assertThat(service(read, "db").instance().meta()).containsEntry("path", "/");
  }

  @Test
  @Interop
  void definitions_in_a_piped_configuration_are_rejected() throws Exception {
    String pipe = files.resolve("pipe").toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    Process writer =
        new ProcessBuilder("sh", "-c", "echo 'service: {name: web}' >\"$0\"", pipe).start();
    try {
      assertThatThrownBy(() -> Agents.options("--config " + pipe))
          .hasMessageContaining("must be in a regular file");
    } finally {
      writer.destroy();
    }
  }

  @Test
  void consuls_forms_of_a_definition_are_read() throws IOException {
    write(
        "a.hcl",
        """
        node_name = "reported, and not applied"
        checks = [{id = "node", ttl = "1m"}, {name = "beside", service_id = "web", ttl = "1m"}]
        """);
    write(
        "b.json",
        """
        {"service": [{"name": "web", "port": [80], "tags": ["a"], "meta": [{"tags": "b"}],
          "check": [{"http": "http:\\/\\/[::1]/a b[0]?q={x|y}%", "header": [{"A": ["b"]}], "interval": "1s"}],
          "checks": [{"ttl": "1m"}]}]}
        """);
    Definitions read = directory.read();
    assertThat(read.nodeChecks()).extracting(HealthCheck::id).containsExactly("node");
    Registration web = service(read.services(), "web");
    assertThat(web.checkIds()).containsExactly("service:web:1", "service:web:2", "beside");
    assertThat(web.checks().get(1).definition().orElseThrow())
        .containsEntry("url", "http://[::1]/a%20b%5B0%5D?q=%7Bx%7Cy%7D%25");
  }

  @Test
  void an_empty_file_is_an_error_only_if_it_had_services() throws IOException {
    write("a.yaml", "");
    assertThat(directory.read().services()).isEmpty();
    write("a.yaml", "{service: {name: web}}");
    assertThat(directory.read().services()).containsOnlyKeys("web");
    write("a.yaml", "");
    assertThatThrownBy(directory::read).hasMessageContaining("must have");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{service: {name: web, zork: 1}}             | :1:23: unknown field \"zork\"",
        "{service: {name: web, port: x}}             | :1:29: port must be a whole number, not \"x\"",
        "{service: {name: w, tags: [yes]}}           | :1:28: \"yes\" is ambiguous",
        "{service: {name: w, enable_tag_override: on}} | must be true or false, not \"on\"",
        "{service: &a {name: w, meta: *a}}           | :1:30: this alias has no earlier anchor",
        "{service: {port: 1}}                        | :1:11: Missing service name",
        "{service: {name: web, port: 99999}}         | port (99999)",
        "{service: {name: web}                       | :1:",
        "{service: {name: web, name: api}}           | :1:23: duplicate key \"name\"",
        "{servise: 1}                                | :1:2: unknown key \"servise\"; did you mean",
        "[]                                          | must have the key \"service\" or \"services\"",
        "{services: web}                             | must be a mapping",
        "{services: [{name: web}, {name: web}]}      | service id \"web\" is defined twice",
        "{service: {name: w, check: {args: [sh]}}}   | script"
      })
  void error_names_its_location(String text, String message) throws IOException {
    write("a.yaml", text);
    assertThatThrownBy(directory::read)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(files.resolve("a.yaml").toString())
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a.yaml | {a: &a [x], b: [ | *a,      | more than 100000 keys and values",
        "a.yaml | {a: &a twenty-characters, b: [ | *a, | more than 1048576 characters",
        "a.yaml | a:               | ' ['     | more than 16 levels of nesting",
        "a.yaml | a: [             | 1,       | more than 100000 keys and values",
        "a.hcl  | a = [            | 1,       | more than 100000 keys and values",
        "a.hcl  | a{}              | a{}      | more than 100000 keys and values",
        "a.hcl  | a = [            | 1e999,   | expected a value",
        "a.hcl  | a = 1            | 0        | expected a value",
        "a.json | '{\"a\":'        | [        | levels of nesting",
        "a.hcl  | a                | ' \"b\"' | levels of nesting"
      })
  void a_file_cannot_exhaust_the_heap_or_the_stack(
      String name, String start, String repeated, String message) throws IOException {
    write(name, start + repeated.repeat(150_000));
    assertThatThrownBy(directory::read).hasMessageContaining(message);
  }

  @Test
  void invalid_file_keeps_its_definitions_and_other_files_are_read() throws IOException {
    write("a.yaml", "service: {name: web, port: 80}");
    write("b.yaml", "service: {name: api, port: 81}");
    directory.read();
    String before = directory.fingerprint();
    write("a.yaml", "service: {name: web, port: 8000");
    write("b.yaml", "service: {name: api, port: 82}");
    assertThat(directory.fingerprint()).isNotEqualTo(before);

    List<String> mistakes = new ArrayList<>();
    Map<String, Registration> now = directory.reread(mistakes, false).services();
    assertThat(mistakes).singleElement().asString().contains("a.yaml:");
    assertThat(service(now, "web").instance().port()).isEqualTo(80);
    assertThat(service(now, "api").instance().port()).isEqualTo(82);

    Files.delete(files.resolve("a.yaml"));
    assertThat(directory.reread(mistakes, false).services().keySet()).containsExactly("api");
  }

  @Test
  void an_unchanged_script_needs_no_reload_after_its_file_was_missing() throws IOException {
    String web = "service: {name: web, check: {args: [probe], interval: 1h}}";
    directory =
        DefinitionFiles.of(Agents.options("--enable-local-script-checks --service-dir " + files))
            .orElseThrow();
    write("a.yaml", web);
    directory.read();
    List<String> mistakes = new ArrayList<>();
    Files.delete(files.resolve("a.yaml"));
    assertThat(directory.reread(mistakes, false).services()).isEmpty();

    write("a.yaml", web);
    assertThat(directory.reread(mistakes, false).services()).containsOnlyKeys("web");
    assertThat(mistakes).isEmpty();

    // A reload without the script withdraws the permission to run it.
    Files.delete(files.resolve("a.yaml"));
    directory.read();
    write("a.yaml", web);
    assertThat(directory.reread(mistakes, false).services()).isEmpty();
    assertThat(mistakes).singleElement().asString().endsWith("needs a reload");
  }

  @Test
  void id_defined_in_another_file_is_rejected() throws IOException {
    write("a.yaml", "service: {name: web, port: 80}");
    write("b.yaml", "service: {name: web, port: 81}");
    List<String> mistakes = new ArrayList<>();
    assertThat(service(directory.reread(mistakes, false).services(), "web").instance().port())
        .isEqualTo(80);
    assertThat(mistakes)
        .singleElement()
        .asString()
        .contains("b.yaml", "service id \"web\" is defined twice");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "links need a privilege")
  void a_link_that_moves_to_a_file_of_the_same_size_and_date_is_a_change(@TempDir Path releases)
      throws IOException {
    Path link = files.resolve("web.yaml");
    Files.createSymbolicLink(link, release(releases, 8080));
    String before = directory.fingerprint();
    assertThat(directory.fingerprint()).isEqualTo(before);

    Files.delete(link);
    Files.createSymbolicLink(link, release(releases, 8081));

    assertThat(directory.fingerprint()).isNotEqualTo(before);
  }

  private static Path release(Path releases, int port) throws IOException {
    Path file = releases.resolve(port + ".yaml");
    Files.writeString(file, "service: {name: web, port: " + port + "}");
    return Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
  }

  static Stream<Arguments> overLimits() {
    String check = "{name: c%s, ttl: 1h}";
    String tags = list(150, i -> i + "t".repeat(250));
    return Stream.of(
        arguments("checks: " + list(25, check::formatted), "the node has 25 checks"),
        arguments(
            "service: {name: web, checks: " + list(25, check::formatted) + "}",
            "a service has 25 checks"),
        arguments("service: {name: web, tags: " + tags + "}", "at most 32768 are allowed"),
        arguments(
            "check: {name: c, http: 'http://127.0.0.1', interval: 1h, body: %s}"
                .formatted("b".repeat(9_000)),
            "at most 8192 are allowed"),
        arguments("service: {name: web, meta: {paceline-origin: mdns}}", "is reserved"),
        arguments(
            "service: {name: web, tags: %s}\ncheck: {name: c, ttl: 1h, notes: %s}"
                .formatted(list(110, i -> i + "t".repeat(250)), "n".repeat(7_000)),
            "at most 32768 are allowed"));
  }

  private static String list(int size, IntFunction<String> element) {
    return IntStream.range(0, size).mapToObj(element).collect(Collectors.joining(", ", "[", "]"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("overLimits")
  void validate_refuses_what_the_agent_refuses_in_the_same_words(String text, String reason)
      throws IOException {
    write("big.yaml", text);
    String options = "--service-dir " + files;

    try (Agent agent = Agents.start("a", options)) {
      String refusal =
          Http.send("PUT", "http://" + Agents.http(agent) + "/v1/agent/reload", "").body();
      assertThat(refusal).contains("big.yaml: could not register", reason).doesNotContain("java.");
      assertThatThrownBy(() -> Agent.check(Agents.options(options)))
          .isInstanceOf(IllegalArgumentException.class)
          .satisfies(error -> assertThat(refusal).contains(error.getMessage()));
    }
  }

  private static Registration service(Map<String, Registration> all, String id) {
    return Optional.ofNullable(all.get(id)).orElseThrow();
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(files.resolve(name), text);
  }
}
