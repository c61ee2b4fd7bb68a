package io.paceline.benchmarks.calls;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** The systems that are compared, in the order of the tables. */
@SuppressWarnings("ImmutableEnumChecker") // List.of
enum Contestant {
  PACELINE("Paceline", "paceline.properties"),
  PACELINE_NO_KEEP_ALIVE(
      "Paceline, no keep-alive", "paceline.properties", "paceline-no-keep-alive.properties"),
  HAZELCAST("Hazelcast"),
  JGROUPS("JGroups"),
  SERF("serf"),
  EUREKA("Eureka"),
  EUREKA_TUNED("Eureka, tuned", "spring-tuned.properties", "eureka-tuned.properties"),
  CONSUL("Consul"),
  CONSUL_TUNED("Consul, tuned", "spring-tuned.properties", "consul-tuned.properties"),
  HAPROXY("HAProxy"),
  HAPROXY_TUNED("HAProxy, tuned", "haproxy-tuned.cfg", "haproxy-tuned.properties"),
  HAPROXY_NO_KEEP_ALIVE(
      "HAProxy, tuned, no keep-alive",
      "haproxy-tuned.cfg",
      "haproxy-no-keep-alive.cfg",
      "haproxy-tuned.properties");

  private final String label;
  private final List<String> tuningFiles;

  Contestant(String label, String... tuningFiles) {
    this.label = label;
    this.tuningFiles = List.of(tuningFiles);
  }

  String label() {
    return label;
  }

  /** Returns whether a proxy hides from the caller which instances a call has tried. */
  boolean hidesAttempts() {
    return this == HAPROXY || this == HAPROXY_TUNED || this == HAPROXY_NO_KEEP_ALIVE;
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
        Objects.requireNonNull(Contestant.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
