package io.paceline.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.GeneratedPage;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.json.JsonParserFactory;

/** Generates the reference of the properties from the metadata that the compiler has written. */
class SpringPropertiesReferenceTest {
  private static final String METADATA = "META-INF/spring-configuration-metadata.json";

  /** Text in quotes, a property, a flag, or the form of an address. */
  private static final Pattern LITERAL =
      Pattern.compile("\"(.+?)\"|(paceline(?:\\.[a-z-]+)+|--[a-z]+|HOST\\[:PORT])");

  private record Property(String name, String type, String byDefault, String description) {
    static Property of(Map<?, ?> json) {
      return new Property(
          Objects.toString(json.get("name")),
          Objects.toString(json.get("type")),
          Objects.toString(json.get("defaultValue"), "").replaceFirst("\\.0$", ""),
          Objects.toString(json.get("description"), ""));
    }

    String group() {
      return name.substring(0, name.lastIndexOf('.'));
    }
  }

  @Test
  void every_property_is_described_in_sentences() throws IOException {
    assertThat(properties())
        .isNotEmpty()
        .allSatisfy(one -> assertThat(one.description()).as(one.name()).matches("[A-Z].*\\."));
  }

  @Test
  void the_page_is_current() throws IOException {
    for (Map.Entry<String, List<Property>> group :
        properties().stream().collect(groupingBy(Property::group)).entrySet()) {
      GeneratedPage.assertCurrent(
          page(),
          group.getKey(),
          "| Property | Type | Default | Description |\n|---|---|---|---|\n"
              + group.getValue().stream().map(this::row).collect(joining("\n")));
    }
  }

  private String row(Property property) {
    String type =
        property.type().contains("$")
            ? "Enum"
            : property.type().replaceAll("java\\.\\w+\\.", "").replaceFirst("<.*", "");
    String text =
        LITERAL
            .matcher(property.description())
            .replaceAll(found -> found.group(1) != null ? "`$1`" : "`$2`");
    return "| `%s` | %s | %s | %s |"
        .formatted(
            property.name() + (type.equals("Map") ? ".*" : ""),
            type,
            property.byDefault().isEmpty() ? "" : "`" + property.byDefault() + "`",
            GeneratedPage.cell(text));
  }

  /** Spring's own jars have a file of the same name. */
  private static List<Property> properties() throws IOException {
    URL[] adapter = {PacelineProperties.class.getProtectionDomain().getCodeSource().getLocation()};
    try (URLClassLoader loader = new URLClassLoader(adapter, null);
        InputStream metadata = loader.getResourceAsStream(METADATA)) {
      assertThat(metadata).as("%s, from Spring's annotation processor", METADATA).isNotNull();
      String json = new String(metadata.readAllBytes(), UTF_8);
      Object all = JsonParserFactory.getJsonParser().parseMap(json).get("properties");
      return ((List<?>) Objects.requireNonNull(all))
          .stream().map(one -> Property.of((Map<?, ?>) one)).toList();
    }
  }

  /** The test also runs in the module for Spring Boot 4, which is one directory deeper. */
  private static Path page() {
    Path page = Path.of("../../docs/reference/spring-properties.md");
    return Files.exists(page) ? page : Path.of("..").resolve(page);
  }
}
