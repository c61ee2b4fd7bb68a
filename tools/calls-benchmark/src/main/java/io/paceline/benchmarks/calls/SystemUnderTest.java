package io.paceline.benchmarks.calls;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** The systems being compared and their tuning files. */
@SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
enum SystemUnderTest {
  PACELINE("paceline.properties"),
  EUREKA_DEFAULTS,
  EUREKA("eureka.properties", "loadbalancer.properties"),
  CONSUL("consul.properties", "loadbalancer.properties"),
  HAPROXY("haproxy.cfg", "haproxy.properties");

  private final List<String> tuningFiles;

  SystemUnderTest(String... tuningFiles) {
    this.tuningFiles = List.of(tuningFiles);
  }

  /** Returns the settings, one per line, from the tuning files with the given suffix. */
  List<String> tuning(String suffix) {
    return tuningFiles.stream()
        .filter(name -> name.endsWith(suffix))
        .flatMap(name -> resource("/tuning/" + name).lines())
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }

  private static String resource(String name) {
    try (InputStream in =
        Objects.requireNonNull(SystemUnderTest.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
