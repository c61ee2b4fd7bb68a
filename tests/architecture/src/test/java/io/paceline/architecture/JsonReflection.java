package io.paceline.architecture;

import static java.util.stream.Collectors.joining;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Generates the GraalVM {@code reflect-config.json} for the types that Gson binds. Since Gson
 * accepts any object, the config lists every record in the packages that read or write JSON.
 */
final class JsonReflection {
  /** Maps each module to a regex matching the classes that Gson may bind. */
  static final Map<String, String> MODULES =
      Map.of(
          "consul-agentless",
          "io.paceline.consul.internal.json.*",
          "http-api",
          "io.paceline.http.internal\\.(?!blocking|filter|local|registration|routing|server).*",
          "sidecar",
          "io.paceline.sidecar.*");

  private static final String BOUND_SUPERTYPE = ".*\\.(Record|TypeAdapter(Factory)?)";

  private static final String ENTRY =
      "  {\"name\": \"%s\", \"allDeclaredConstructors\": true, \"allDeclaredFields\": true,"
          + " \"allDeclaredMethods\": true}";

  private JsonReflection() {}

  static String of(Stream<JavaClass> classes) {
    Set<String> names = new TreeSet<>();
    classes.filter(JsonReflection::isBound).forEach(type -> addWithComponents(type, names));
    return names.stream().map(ENTRY::formatted).collect(joining(",\n", "[\n", "\n]\n"));
  }

  private static boolean isBound(JavaClass type) {
    return type.isAnnotation()
        || Stream.concat(type.getRawSuperclass().stream(), type.getRawInterfaces().stream())
            .anyMatch(supertype -> supertype.getName().matches(BOUND_SUPERTYPE));
  }

  private static void addWithComponents(JavaClass type, Set<String> names) {
    if (names.add(type.getName())) {
      type.getFields().stream()
          .flatMap(field -> field.getAllInvolvedRawTypes().stream())
          .filter(component -> component.isRecord() || component.isEnum())
          .forEach(component -> addWithComponents(component, names));
    }
  }
}
