package io.paceline.catalog.registry;

import static io.paceline.catalog.probe.CheckSource.text;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.probe.CheckSource;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Converts a check to and from key-value pairs for storage. */
final class CheckDefinition {
  private CheckDefinition() {}

  static Optional<Map<String, String>> of(HealthCheck check) {
    if (check.callback().isPresent()) {
      return Optional.empty();
    }
    Map<String, String> definition = new LinkedHashMap<>();
    check.source().writeTo(definition);
    definition.putAll(settings(check));
    return Optional.of(definition);
  }

  private static Map<String, String> settings(HealthCheck check) {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("type", check.type());
    all.put("id", check.id());
    all.put("name", check.name());
    all.put("notes", check.notes());
    all.put("interval", check.interval().toString());
    all.put("timeout", check.timeout().toString());
    all.put("jitter", Integer.toString(check.jitterPercent()));
    all.put("successes", Integer.toString(check.successesBeforePassing()));
    all.put("failures", Integer.toString(check.failuresBeforeCritical()));
    all.put("failures-before-warning", Integer.toString(check.failuresBeforeWarning()));
    all.put("initially", check.initially().text());
    check.deregisterAfter().ifPresent(after -> all.put("deregister-after", after.toString()));
    return all;
  }

  static HealthCheck read(Map<String, String> definition) {
    try {
      HealthCheck.Builder check =
          new HealthCheck.Builder(text(definition, "type"), CheckSource.read(definition))
              .id(text(definition, "id"))
              .name(text(definition, "name"))
              .notes(text(definition, "notes"))
              .interval(Duration.parse(text(definition, "interval")))
              .timeout(Duration.parse(text(definition, "timeout")))
              .jitterPercent(number(definition, "jitter"))
              .successesBeforePassing(number(definition, "successes"))
              .failuresBeforeCritical(number(definition, "failures"))
              .failuresBeforeWarning(number(definition, "failures-before-warning"))
              .initially(HealthStatus.parse(text(definition, "initially")));
      if (definition.containsKey("deregister-after")) {
        check.deregisterAfter(Duration.parse(text(definition, "deregister-after")));
      }
      return check.build();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException("not the definition of a check: " + e.getMessage(), e);
    }
  }

  private static int number(Map<String, String> definition, String key) {
    return Integer.parseInt(text(definition, key));
  }
}
