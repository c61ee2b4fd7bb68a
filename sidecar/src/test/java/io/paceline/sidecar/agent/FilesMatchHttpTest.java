package io.paceline.sidecar.agent;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.RegisteredCheck;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.consul.internal.json.CheckTypeJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.RequestField;
import io.paceline.consul.internal.json.ServiceDefinitionJson;
import io.paceline.consul.internal.json.Shape;
import io.paceline.http.internal.checks.CheckTargets;
import io.paceline.http.internal.registration.CheckDefinitions;
import io.paceline.http.internal.registration.Registration;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.sidecar.cli.Agents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that each field of a registration means the same in every kind of file as over HTTP. The
 * fields come from the request records, so a new field is tested without a change here, or fails
 * until it has a sample that makes a difference.
 */
class FilesMatchHttpTest {
  /** Text fields have rules of their own, so each field tries all of these. */
  private static final List<String> TEXTS =
      List.of("1.10", "udp", "30s", "warning", "put", "127.0.0.1:81", "https://127.0.0.1/a?b=c");

  private static final List<String> SERVICES = List.of("{name: web}");

  /** A field of a check matters only for some kinds of check. */
  private static final List<String> CHECKS =
      List.of(
          "{name: c, ttl: 10s}",
          "{name: c, alias_service: db}",
          "{name: c, interval: 10s, failures_before_critical: 9, http: 'https://127.0.0.1/'}",
          "{name: c, interval: 10s, tcp: '127.0.0.1:80'}",
          "{name: c, interval: 10s, grpc: '127.0.0.1:80'}",
          "{name: c, interval: 10s, h2ping: '127.0.0.1:80'}");

  @TempDir private static Path directory;

  private enum Format {
    JSON("a.json"),
    HCL("a.hcl"),
    YAML("a.yaml"),
    CONFIGURATION("paceline.yaml");

    private final String file;

    Format(String file) {
      this.file = file;
    }

    private String text(JsonObject content) {
      return switch (this) {
        case JSON -> content.toString();
        case HCL -> hcl(content);
        case YAML -> yaml(content, "");
        case CONFIGURATION -> "node: a" + yaml(content, "");
      };
    }

    Definitions read(JsonObject content) throws IOException {
      Path own = Files.createDirectories(directory.resolve(name()));
      Files.writeString(own.resolve(file), text(content) + "\n");
      String option =
          this == CONFIGURATION ? "--config " + own.resolve(file) : "--service-dir " + own;
      return DefinitionFiles.of(Agents.options(option)).orElseThrow().read();
    }
  }

  /** A registration in a form that can be compared, because it does not depend on the clock. */
  private record Service(ServiceInstance instance, long drainSeconds, List<HealthCheck> checks) {
    static Service of(Registration registration) {
      ServiceInstance instance = registration.instance();
      Duration drain =
          instance
              .drainingUntil()
              .map(end -> Duration.between(Instant.now(), end))
              .orElse(Duration.ZERO);
      return new Service(
          InstanceBuilder.from(instance).notDraining().build(),
          Math.ceilDiv(drain.toSeconds(), 30) * 30,
          registration.checks());
    }
  }

  static Stream<String> serviceFields() {
    return fields(ServiceDefinitionJson.class).map(RequestField::name);
  }

  static Stream<String> checkFields() {
    return fields(CheckTypeJson.class).map(RequestField::name);
  }

  private static Stream<RequestField> fields(Class<?> type) {
    return Stream.of(type.getRecordComponents())
        .map(component -> RequestField.of(type, component.getName()).orElseThrow());
  }

  @ParameterizedTest
  @MethodSource("serviceFields")
  void a_field_of_a_service_means_the_same_as_over_http(String field) throws IOException {
    for (JsonObject service :
        definitions(
            ServiceDefinitionJson.class, field, SERVICES, FilesMatchHttpTest::serviceOverHttp)) {
      assertSameService(service);
    }
  }

  @ParameterizedTest
  @MethodSource("checkFields")
  void a_field_of_a_check_means_the_same_as_over_http(String field) throws IOException {
    for (JsonObject check :
        definitions(CheckTypeJson.class, field, CHECKS, FilesMatchHttpTest::checkOverHttp)) {
      JsonObject service = parse("{name: web}");
      service.add("check", check);
      assertSameService(service);

      RegisteredCheck expected = checkOverHttp(check);
      JsonObject content = object("check", check);
      if (!expected.isOfNode()) {
        content.add("service", object("name", new JsonPrimitive(expected.serviceId())));
      }
      for (Format format : Format.values()) {
        Definitions read = format.read(content);
        assertThat(
                expected.isOfNode()
                    ? read.nodeChecks()
                    : requireNonNull(read.services().get(expected.serviceId())).checks())
            .as("%s as %s", content, format)
            .containsExactly(expected.check());
      }
    }
  }

  private static void assertSameService(JsonObject service) throws IOException {
    for (Format format : Format.values()) {
      assertThat(format.read(object("service", service)).services().values())
          .as("%s as %s", service, format)
          .map(Service::of)
          .containsExactly(serviceOverHttp(service));
    }
  }

  private static Service serviceOverHttp(JsonObject body) {
    ServiceDefinitionJson json = ConsulJson.readRequest(body, ServiceDefinitionJson.class);
    return Service.of(Registration.of(json, CheckTargets.THIS_HOST));
  }

  private static RegisteredCheck checkOverHttp(JsonObject body) {
    CheckTypeJson json = ConsulJson.readRequest(body, CheckTypeJson.class);
    return CheckDefinitions.alone(json, CheckTargets.THIS_HOST);
  }

  /** Returns each sample of a field in the first definition that it changes over HTTP. */
  private static List<JsonObject> definitions(
      Class<?> type, String name, List<String> bases, Function<JsonObject, ?> overHttp) {
    RequestField field = RequestField.of(type, name).orElseThrow();
    List<JsonObject> found = new ArrayList<>();
    for (JsonElement sample : samples(field.shape())) {
      bases.stream()
          .map(FilesMatchHttpTest::parse)
          .flatMap(base -> changed(base, with(base, type, field, sample), overHttp).stream())
          .findFirst()
          .ifPresent(found::add);
    }
    assertThat(found).as("definitions that %s changes; add a sample for it", name).isNotEmpty();
    return found;
  }

  private static Optional<JsonObject> changed(
      JsonObject base, JsonObject candidate, Function<JsonObject, ?> overHttp) {
    Object before = overHttp.apply(base);
    try {
      return Optional.of(candidate).filter(_ -> !overHttp.apply(candidate).equals(before));
    } catch (HttpProblem | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static JsonObject with(
      JsonObject base, Class<?> type, RequestField field, JsonElement value) {
    JsonObject json = base.deepCopy();
    json.keySet().removeIf(key -> RequestField.of(type, key).equals(Optional.of(field)));
    json.add(field.name(), value);
    return json;
  }

  private static List<JsonElement> samples(Shape shape) {
    Class<?> type = shape.type();
    if (type == String.class) {
      return TEXTS.stream().<JsonElement>map(JsonPrimitive::new).toList();
    } else if (type == int.class || type == Integer.class) {
      return List.of(new JsonPrimitive(0), new JsonPrimitive(7));
    } else if (type == boolean.class || type == Boolean.class) {
      return List.of(new JsonPrimitive(true), new JsonPrimitive(false));
    } else if (type == Duration.class) {
      return List.of(new JsonPrimitive("1m30s"));
    } else if (type == JsonObject.class) { // a service's check
      return CHECKS.stream().<JsonElement>map(FilesMatchHttpTest::parse).toList();
    } else if (type == List.class) {
      List<JsonElement> elements = samples(shape.element());
      return List.of(array(elements.subList(0, 1)), array(elements.subList(0, 2)));
    } else if (type == Map.class) {
      return samples(shape.element()).stream().<JsonElement>map(it -> object("key", it)).toList();
    } else if (type.isRecord()) {
      JsonObject full = new JsonObject();
      fields(type).forEach(field -> full.add(field.name(), samples(field.shape()).getLast()));
      return fields(type)
          .flatMap(
              field ->
                  samples(field.shape()).stream()
                      .flatMap(
                          it ->
                              Stream.<JsonElement>of(
                                  object(field.name(), it), with(full, type, field, it))))
          .distinct()
          .toList();
    }
    throw new AssertionError("teach FieldReader and this test to read " + type);
  }

  private static JsonObject parse(String lenientJson) {
    return JsonParser.parseString(lenientJson).getAsJsonObject();
  }

  private static JsonObject object(String key, JsonElement value) {
    JsonObject object = new JsonObject();
    object.add(key, value);
    return object;
  }

  private static JsonArray array(List<JsonElement> elements) {
    JsonArray array = new JsonArray();
    elements.forEach(array::add);
    return array;
  }

  /** Writes blocks and attributes, with the field names of Consul's files. */
  private static String hcl(JsonObject json) {
    return json.entrySet().stream()
        .map(
            entry ->
                snakeCase(entry.getKey())
                    + (entry.getValue().isJsonObject() ? " " : " = ")
                    + hclValue(entry.getValue()))
        .collect(joining("\n"));
  }

  private static String hclValue(JsonElement value) {
    return switch (value) {
      case JsonObject object -> "{\n" + hcl(object) + "\n}";
      case JsonArray array ->
          array.asList().stream()
              .map(FilesMatchHttpTest::hclValue)
              .collect(joining(", ", "[", "]"));
      default -> value.toString();
    };
  }

  /** Writes the block style, without quotes. */
  private static String yaml(JsonElement value, String indent) {
    return switch (value) {
      case JsonObject object ->
          object.entrySet().stream()
              .map(
                  it ->
                      "\n"
                          + indent
                          + snakeCase(it.getKey())
                          + ":"
                          + yaml(it.getValue(), indent + "  "))
              .collect(joining());
      case JsonArray array ->
          array.asList().stream()
              .map(it -> "\n" + indent + "-" + yaml(it, indent + "  "))
              .collect(joining());
      default -> " " + value.getAsString();
    };
  }

  private static String snakeCase(String name) {
    return name.replaceAll("(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", "_")
        .toLowerCase(Locale.ROOT);
  }
}
