package io.paceline.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.Settings;
import io.paceline.internal.settings.ValueType;
import io.paceline.testing.GeneratedPage;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.json.JsonParserFactory;

/**
 * Generates the IDE metadata from the settings table. The reference page is generated from that
 * metadata and from the compiler's metadata for the Spring-specific properties.
 */
class SpringPropertiesReferenceTest {
  private static final String METADATA = "META-INF/spring-configuration-metadata.json";

  /** Matches quoted text, a property, a flag or an address format. */
  private static final Pattern LITERAL =
      Pattern.compile("\"(.+?)\"|(paceline(?:\\.[a-z-]+)+|\\$[A-Z_]+|HOST\\[:PORT])");

  /** The builder defaults that {@link NodeFactory} overrides. */
  private static final Map<Setting<?>, String> DEFAULTS =
      Map.of(
          Settings.NODE,
          "the application's name with a random suffix; with --data-dir, the host name with a"
              + " fixed suffix",
          Settings.JOIN,
          "127.0.0.1:7946, unless --bind, --consul or --agent is set");

  private record Property(String name, String type, String byDefault, String description) {
    static Property of(Setting<?> setting) {
      String byDefault = DEFAULTS.getOrDefault(setting, setting.defaultText());
      boolean isLiteral = byDefault.matches("(?!off$)\\S+");
      List<String> sentences = new ArrayList<>(setting.help());
      String summary = sentences.get(0);
      sentences.set(0, Character.toUpperCase(summary.charAt(0)) + summary.substring(1) + ".");
      if (setting.type().label().matches("(?!true).*\\|.*")) {
        sentences.add("One of '" + setting.type().label().replace("|", "', '") + "'.");
      }
      if (!isLiteral && !byDefault.isEmpty()) {
        sentences.add("Default: " + byDefault + ".");
      }
      return new Property(
          setting.property(),
          javaType(setting.type()),
          isLiteral ? byDefault : "",
          inSpringsWords(String.join(" ", sentences)));
    }

    static Property of(Map<?, ?> json) {
      return new Property(
          Objects.toString(json.get("name")),
          Objects.toString(json.get("type")),
          Objects.toString(json.get("defaultValue"), "").replaceFirst("\\.0$", ""),
          Objects.toString(json.get("description"), ""));
    }

    String json() {
      return "{\"name\": \"%s\", \"type\": \"%s\", %s\"description\": \"%s\"}"
          .formatted(
              name,
              type,
              byDefault.isEmpty() ? "" : "\"defaultValue\": \"" + byDefault + "\", ",
              description.replace("\"", "\\\""));
    }
  }

  private static String javaType(ValueType<?> type) {
    return switch (type.shape()) {
      case SWITCH -> "java.lang.Boolean";
      case LIST -> "java.util.List<java.lang.String>";
      case PAIRS -> "java.util.Map<java.lang.String,java.lang.String>";
      case SINGLE -> type.equals(ValueType.BOOLEAN) ? "java.lang.Boolean" : "java.lang.String";
    };
  }

  private static String inSpringsWords(String help) {
    String text = help.replaceAll("(?<!\\w)'(.+?)'(?!\\w)", "\"$1\"");
    for (Setting<?> other : MemberProperties.settings()) {
      text = text.replaceAll(other.flag() + "(?![a-z-])", other.property());
    }
    return text;
  }

  @Test
  void the_metadata_of_the_settings_is_current() throws IOException {
    GeneratedPage.assertFileIsCurrent(
        inRepository(
            "adapters/spring/src/main/resources/META-INF/additional-spring-configuration-metadata.json"),
        undeclared().stream()
            .map(Property::json)
            .collect(joining(",\n    ", "{\n  \"properties\": [\n    ", "\n  ]\n}\n")));
  }

  /** The properties that Spring's annotation processor cannot see. */
  private static List<Property> undeclared() {
    Property indicator =
        new Property(
            "management.health.paceline.enabled",
            "java.lang.Boolean",
            "true",
            "Whether Actuator's health endpoint includes the Paceline node's health.");
    return Stream.concat(
            MemberProperties.settings().stream().map(Property::of), Stream.of(indicator))
        .toList();
  }

  @Test
  void every_property_is_described_in_sentences() throws IOException {
    assertThat(properties())
        .isNotEmpty()
        .allSatisfy(one -> assertThat(one.description()).as(one.name()).matches("[A-Z].*\\."));
  }

  @Test
  void the_page_is_current() throws IOException {
    // Settings that are shared with the agent are described on the agent options page.
    List<String> options = Settings.all().stream().map(Setting::property).toList();
    String rows =
        properties().stream()
            .filter(property -> !options.contains(property.name()))
            .sorted(comparing(Property::name))
            .map(this::row)
            .collect(joining("\n"));
    GeneratedPage.assertCurrent(
        inRepository("docs/reference/spring-properties.md"),
        "properties",
        "| Property | Default | Description |\n|---|---|---|\n" + rows);
  }

  private String row(Property property) {
    String text =
        LITERAL
            .matcher(property.description())
            .replaceAll(found -> found.group(1) != null ? "`$1`" : "`$2`");
    return "| `%s` | %s | %s |"
        .formatted(
            property.name() + (property.type().startsWith("java.util.Map") ? ".*" : ""),
            property.byDefault().isEmpty() ? "" : "`" + property.byDefault() + "`",
            GeneratedPage.cell(text));
  }

  /**
   * Returns all properties. Uses an isolated class loader because Spring's jars contain metadata
   * files with the same name.
   */
  private static List<Property> properties() throws IOException {
    URL[] adapter = {PacelineProperties.class.getProtectionDomain().getCodeSource().getLocation()};
    try (URLClassLoader loader = new URLClassLoader(adapter, null);
        InputStream metadata = loader.getResourceAsStream(METADATA)) {
      assertThat(metadata).as("%s, from Spring's annotation processor", METADATA).isNotNull();
      String json = new String(metadata.readAllBytes(), UTF_8);
      Object all = JsonParserFactory.getJsonParser().parseMap(json).get("properties");
      Map<String, Property> byName = new LinkedHashMap<>();
      undeclared().forEach(one -> byName.put(one.name(), one));
      ((List<?>) Objects.requireNonNull(all))
          .stream()
              .map(one -> Property.of((Map<?, ?>) one))
              .forEach(one -> byName.putIfAbsent(one.name(), one));
      return List.copyOf(byName.values());
    }
  }

  /**
   * Resolves a path against the repository root. This test also runs from the Spring Boot 4 module,
   * which is one directory deeper.
   */
  static Path inRepository(String name) {
    Path file = Path.of("../..", name);
    return Files.exists(file) ? file : Path.of("..").resolve(file);
  }
}
