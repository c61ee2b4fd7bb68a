package io.paceline.sidecar.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import io.paceline.http.internal.registration.Registration;
import io.paceline.internal.settings.Settings;
import io.paceline.sidecar.cli.Agents;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests files as people, templates and editors write them. In the tables, ¶ ends a line. */
class FilesAsTypedTest {
  @TempDir private Path files;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      a.yaml | service: {name: web, port: 80, tags: [v1], meta: {v: "1.10", city: Köln}}
      A.YML  | service: {name: web, port: "80", tags: v1, meta: {v: 1.10, city: Köln}}
      a.yaml | x: &t [v1]¶meta: &m {v: 1.10}¶service: {name: web, port: 80, tags: *t, meta: {<<: *m, city: Köln}}
      a.yaml | base: &b {port: 1, tags: v1}¶service: {<<: *b, name: web, port: 80, meta: {v: 1.10, city: Köln}}
      a.yaml | ---¶# x¶---¶service: {name: web, port: 80, tags: v1, meta: {v: 1.10, city: Köln}}¶---¶
      A.JSON | {"Service": {"Name": "web", "Port": "80", "Tags": "v1", "Meta": {"v": 1.10, "city": "Köln"}}}
      a.json | {"service": {"name": "web", "port": 80, "tags": ["v1"], "meta": {"v": 1.10, "city": "Köln"}}, "service": {}}
      a.Hcl  | tagged_addresses {}¶# x¶service {¶name = "web"¶port = 0x50¶tags = "v1"¶meta {v = 1.10, city = "Köln"}}
      """)
  void an_ordinary_file_gives_the_same_service_as_a_clean_one(String name, String text)
      throws IOException {
    for (String lineEnd : List.of("\n", "\r\n", "\r")) {
      write(name, "\uFEFF" + text.replace("¶", lineEnd), UTF_8);

      ServiceInstance web = read().get("web").instance();

      assertThat(web.port()).isEqualTo(80);
      assertThat(web.tags()).containsExactly("v1");
      assertThat(web.meta()).isEqualTo(Map.of("v", "1.10", "city", "Köln"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      a.yaml | service: {name: web, weights: {passing: 10, warning: "2"}}
      a.json | {"service": {"name": "web", "weights": {"passing": 10, "warning": 2}}}
      a.hcl  | service {¶name = "web"¶weights {¶passing = 10¶warning = 2¶}¶}
      """)
  void weights_are_read_as_numbers(String name, String text) throws IOException {
    write(name, text.replace("¶", "\n"), UTF_8);

    assertThat(read().get("web").instance().weights()).isEqualTo(Weights.of(10, 2));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      a.yaml | check:¶  tcp: localhost:1¶  interval: 10     | :3:13: interval must be a duration with a unit
      a.json | {"check": {"id": "a", "TTL": 30}}            | :1:30: TTL must be a duration with a unit
      a.hcl  | check { timeout = "2" }                      | :1:19: timeout must be a duration with a unit
      a.yaml | service: {name: a, warm_up: 30}              | :1:20: WarmUp must be a time such as 30s
      a.json | {"Name": "web", "Port": 80}                  | :1:2: "name" is outside of a definition
      a.yaml | service:¶  name: web¶port: 80                | :3:1: "port" is outside of a definition
      a.yaml | check: {args: [ls, ~], interval: 1s}         | :1:20: "~" is ambiguous in args
      a.json | {"check": {"args": ["ls", null]}}            | :1:27: "null" is ambiguous in args
      a.yaml | service: {name: a, meta: {home: ~}}          | :1:33: "~" is ambiguous in meta.home
      a.yaml | service:¶  name: a¶  tags: v1, v2            | :3:9: tags has a comma
      a.yaml | service: {name: a, meta: {b: {c: d}}}        | :1:30: meta.b must be a single value
      a.yaml | service: {name: a, port: 1, Port: 2}         | :1:29: duplicate key "Port"
      a.json | {"service": {"name": "a", "name": "b"}}      | :1:27: duplicate key "name"
      a.hcl  | service {¶port = 1¶port = 2¶}                | :3:1: duplicate key "port"
      a.yaml | check:¶  id: a¶  http: 127.0.0.1:80/health   | :3:3: Invalid check: HTTP must begin with http://
      a.yaml | a:\u00a0b¶c: d                                 | :2:2: mapping values are not allowed here; the file has a non-breaking space
      a.yaml | service:¶\u00a0\u00a0name: web                 | :2:1: this is a non-breaking space
      a.yaml | service:¶  name: web¶  port:                 | :3:3: port has no value
      a.yaml | service:¶  name: web¶  weights:¶    passing: | :4:5: passing has no value
      a.yaml | service: {name: a}¶---¶service: {name: b}    | :3:1: a second document follows
      a.yaml | services:¶  web:¶    port: 80                | :2:3: unknown field "web"; give a service's name
      a.hcl  | service "web" { port = 80 }                  | :1:9: unknown field "web"; give a service's name
      a.yaml | a: &a [[[[[[[[[x]]]]]]]]]¶b: [[[[[[[[*a      | :2:12: the file has more than 16 levels
      """)
  void an_ambiguous_file_is_refused_with_its_line_and_cause(String name, String text, String error)
      throws IOException {
    Path file = write(name, text.replace("¶", "\n"), UTF_8);
    assertThatThrownBy(this::read).hasMessageStartingWith(file + error);
  }

  @ParameterizedTest
  @CsvSource({"a.yaml, windows-1252, 2", "a.hcl, windows-1252, 2", "a.json, x-UTF-16LE-BOM, 1"})
  void another_encoding_is_refused(String name, Charset charset, int line) throws IOException {
    Path file = write(name, "\n# Köln\n", charset);
    String error = file + ":" + line + ": the file is not UTF-8";
    assertThatThrownBy(this::read).hasMessageStartingWith(error);
    assertThatThrownBy(() -> Agents.options("--config " + file)).hasMessageStartingWith(error);
  }

  @Test
  void an_error_quotes_at_most_a_line() throws IOException {
    String huge = "x\\n".repeat(100_000);
    for (String field : List.of("port: \"%s\"", "check: {ttl: \"%s\"}", "? \"%s\" : 1")) {
      write("a.yaml", "service: {name: a, " + field.formatted(huge) + "}", UTF_8);
      assertThatThrownBy(this::read).message().hasLineCount(1).hasSizeLessThan(500);
    }
  }

  @Test
  void every_invalid_file_is_reported_and_a_duplicate_names_the_other_file() throws IOException {
    Path first = write("a.yaml", "service: {name: web}", UTF_8);
    write("b.yaml", "service: {name: web}", UTF_8);
    write("c.yaml", "port: 80", UTF_8);
    assertThatThrownBy(this::read)
        .message()
        .hasLineCount(2)
        .contains("first in " + first, "c.yaml");
  }

  @ParameterizedTest
  @CsvSource({
    "'data-dir: ~/paceline', must not begin with ~",
    "'http-tokens:', \"http-tokens\" has no value",
    "'key-file: ', \"key-file\" has no value"
  })
  void a_path_that_a_shell_or_template_did_not_expand_is_refused(String text, String error)
      throws IOException {
    Path file = write("paceline.yaml", text, UTF_8);
    assertThatThrownBy(() -> Agents.options("--config " + file))
        .hasMessageStartingWith(file + ":1:")
        .hasMessageContaining(error);
  }

  @Test
  void a_file_of_comments_defines_nothing() throws IOException {
    write("a.yaml", "# service: {name: web}\n", UTF_8);
    write("b.yaml", "---\n", UTF_8);
    assertThat(read()).isEmpty();
  }

  @Test
  void the_configuration_file_has_aliases_and_names_the_line_of_a_bad_value() throws IOException {
    String text = "x-seeds: &seeds [a, b]\njoin: *seeds\nallow-unencrypted: True\n";
    Path file = write("PACELINE.YAML", text, UTF_8);
    assertThat(Agents.options("--config " + file).get(Settings.JOIN)).contains(List.of("a", "b"));

    write("PACELINE.YAML", text + "probe-interval: 10", UTF_8);
    assertThatThrownBy(() -> Agents.options("--config " + file))
        .hasMessageStartingWith(file + ":4:17: --probe-interval must be a time like 30s");
  }

  @Test
  void reading_stops_at_the_file_that_has_more_services_than_a_member_may_own() throws IOException {
    for (String name : List.of("a", "b")) {
      String services =
          IntStream.range(0, 5_001)
              .mapToObj(i -> "service { name = \"" + name + i + "\" }")
              .collect(joining("\n"));
      write(name + ".hcl", services, UTF_8);
    }
    write("c.hcl", "never read", UTF_8);
    List<String> mistakes = new ArrayList<>();

    assertThat(directory().reread(mistakes, true).services()).hasSize(5_001);
    assertThat(mistakes).singleElement().asString().contains("b.hcl", "at most 10000 services");
  }

  private DefinitionFiles directory() {
    return DefinitionFiles.of(Agents.options("--enable-local-script-checks --service-dir " + files))
        .orElseThrow();
  }

  private Map<String, Registration> read() {
    return directory().read().services();
  }

  private Path write(String name, String text, Charset charset) throws IOException {
    return Files.writeString(files.resolve(name), text, charset);
  }
}
