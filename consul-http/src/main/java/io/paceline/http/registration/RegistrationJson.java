package io.paceline.http.registration;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.TaggedAddress;
import io.paceline.catalog.Transport;
import io.paceline.catalog.TxtAttributes;
import io.paceline.catalog.Weights;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.json.AddressFamily;
import io.paceline.http.json.GoDuration;
import io.paceline.http.json.JsonInput;
import io.paceline.http.json.TaggedAddressJson;
import io.paceline.http.routing.HttpProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Parses the body of {@code PUT /v1/agent/service/register}. Field names are case-insensitive. An
 * unsupported Consul field is rejected unless it is empty.
 *
 * <p>Paceline adds {@code Attributes} (TXT attributes: a string, or null for no value), {@code
 * Transport} ({@code tcp} or {@code udp}), {@code Zone}, and the Go durations {@code WarmUp} and
 * {@code Drain}.
 */
public final class RegistrationJson {
  private static final int BAD_REQUEST = 400;

  private String name = "";
  private String id = "";
  private String address = "";
  private int port;
  private Map<String, TaggedAddress> taggedAddresses = Map.of();
  private boolean enableTagOverride;
  private List<String> tags = List.of();
  private Map<String, String> meta = Map.of();
  private Weights weights = Weights.DEFAULT;
  private TxtAttributes attributes = TxtAttributes.NONE;
  private Transport transport = Transport.TCP;
  private String zone = "";
  private Duration warmUp = Duration.ZERO;
  private Duration drain = Duration.ZERO;
  private final List<JsonObject> checks = new ArrayList<>();

  private RegistrationJson() {}

  /**
   * The service that a body describes, with its checks.
   *
   * @param targets where checks may connect to
   * @throws HttpProblem saying what is wrong with it
   * @throws IllegalArgumentException naming the part and its value, if one is out of its range
   */
  public static Registration read(Bytes body, CheckTargets targets) {
    return read(JsonInput.object(body), targets);
  }

  public static Registration read(JsonObject json, CheckTargets targets) {
    RegistrationJson registration = new RegistrationJson();
    for (Map.Entry<String, JsonElement> field : json.entrySet()) {
      registration.set(field.getKey(), field.getValue());
    }
    ServiceInstance instance = registration.instance();
    return new Registration(instance, registration.checks(instance, targets), json);
  }

  private void set(String field, JsonElement value) {
    if (value.isJsonNull()) {
      return; // Go's decoder leaves the default
    }
    switch (field.toLowerCase(Locale.ROOT)) {
      case "name" -> name = JsonInput.string(field, value);
      case "id" -> id = JsonInput.string(field, value);
      case "address" -> address = address(JsonInput.string(field, value));
      case "port" -> port = JsonInput.integer(field, value);
      case "tags" -> tags = tags(field, value);
      case "meta" -> meta = JsonInput.strings(field, value);
      case "weights" -> weights = weights(field, value);
      case "attributes" -> attributes = attributes(field, value);
      case "transport" -> transport = transport(JsonInput.string(field, value));
      case "zone" -> zone = JsonInput.string(field, value);
      case "warmup", "warm_up" -> warmUp = time(field, value);
      case "drain" -> drain = time(field, value);
      case "enabletagoverride", "enable_tag_override" ->
          enableTagOverride = JsonInput.bool(field, value);
      case "taggedaddresses", "tagged_addresses" ->
          taggedAddresses = TaggedAddressJson.read(field, value);
      case "check" -> check(field, value);
      case "checks" -> JsonInput.array(field, value).forEach(check -> check(field, check));
      case "locality" -> JsonInput.object(field, value).asMap().forEach(this::setLocality);
      case "token" -> {} // for Consul's ACLs
      case "kind" -> requireTypical(field, value);
      case "connect" -> requireNoSidecar(field, value);
      case "proxy" -> UnsupportedField.MESH.reject(field, value);
      case "socketpath", "socket_path" -> UnsupportedField.UNIX_SOCKET.reject(field, value);
      case "ports" -> UnsupportedField.PORTS.reject(field, value);
      case "namespace", "partition" -> UnsupportedField.TENANCY.reject(field, value);
      default -> throw JsonInput.unknownField(field);
    }
  }

  /** Paceline knows zones, but no regions. */
  private void setLocality(String field, JsonElement value) {
    if (field.equalsIgnoreCase("zone") && zone.isEmpty()) {
      set(field, value);
    }
  }

  private static void requireTypical(String field, JsonElement kind) {
    if (!JsonInput.string(field, kind).equals("typical")) {
      UnsupportedField.MESH.reject(field, kind);
    }
  }

  /** An empty {@code SidecarService} asks for a proxy with default settings. */
  private static void requireNoSidecar(String field, JsonElement connect) {
    UnsupportedField.MESH.reject(field, connect);
    if (JsonInput.object(field, connect).asMap().values().stream()
        .anyMatch(JsonElement::isJsonObject)) {
      throw UnsupportedField.MESH.problem(field);
    }
  }

  private ServiceInstance instance() {
    if (name.isEmpty()) {
      throw new HttpProblem(BAD_REQUEST, "Missing service name");
    }
    ServiceInstance.Builder instance = ServiceInstance.builder(name);
    if (!drain.isZero()) {
      instance.drainingUntil(Instant.now().plus(drain));
    }
    return instance
        .id(id.isEmpty() ? name : id)
        .address(address)
        .port(port)
        .taggedAddresses(taggedAddresses)
        .enableTagOverride(enableTagOverride)
        .transport(transport)
        .tags(tags)
        .attributes(attributes)
        .meta(meta)
        .weights(weights)
        .zone(zone)
        .warmUp(warmUp)
        .build();
  }

  /** An empty one is ignored. Consul numbers {@code Check} before {@code Checks}. */
  private void check(String field, JsonElement value) {
    JsonObject check = JsonInput.object(field, value);
    if (!JsonInput.isZero(check)) {
      checks.add(field.equalsIgnoreCase("check") ? 0 : checks.size(), check);
    }
  }

  /** Consul numbers the checks of a service where it has several. */
  private List<HealthCheck> checks(ServiceInstance instance, CheckTargets targets) {
    List<HealthCheck> definitions = new ArrayList<>();
    for (JsonObject check : checks) {
      String number = checks.size() == 1 ? "" : ":" + (definitions.size() + 1);
      definitions.add(
          CheckJson.ofService(check, instance, "service:" + instance.id() + number, targets));
    }
    return definitions;
  }

  private static String address(String value) {
    if (AddressFamily.isUnspecified(value)) {
      throw new HttpProblem(BAD_REQUEST, "Invalid service address");
    }
    return value;
  }

  private static List<String> tags(String field, JsonElement value) {
    List<String> tags = new ArrayList<>();
    for (JsonElement tag : JsonInput.array(field, value)) {
      tags.add(JsonInput.string(field, tag));
    }
    return tags;
  }

  private static TxtAttributes attributes(String field, JsonElement value) {
    List<TxtAttributes.Attribute> attributes = new ArrayList<>();
    for (Map.Entry<String, JsonElement> entry : JsonInput.object(field, value).entrySet()) {
      attributes.add(
          entry.getValue().isJsonNull()
              ? TxtAttributes.Attribute.of(entry.getKey())
              : TxtAttributes.Attribute.of(
                  entry.getKey(), Bytes.utf8(JsonInput.string(field, entry.getValue()))));
    }
    return TxtAttributes.of(attributes);
  }

  private static Weights weights(String field, JsonElement value) {
    int passing = 1;
    int warning = 1;
    for (Map.Entry<String, JsonElement> e : JsonInput.object(field, value).entrySet()) {
      switch (e.getKey().toLowerCase(Locale.ROOT)) {
        case "passing" -> passing = weight("Passing", e.getValue());
        case "warning" -> warning = weight("Warning", e.getValue());
        default -> throw JsonInput.unknownField(e.getKey());
      }
    }
    return Weights.of(passing, warning);
  }

  private static int weight(String name, JsonElement value) {
    int weight = JsonInput.integer(name, value);
    if (weight < 0 || (weight == 0 && name.equals("Passing"))) {
      throw new HttpProblem(BAD_REQUEST, "Invalid Weights: " + name + " must be greater than 0");
    }
    return weight;
  }

  private static Transport transport(String value) {
    for (Transport transport : Transport.values()) {
      if (transport.label().equals(value)) {
        return transport;
      }
    }
    throw new HttpProblem(BAD_REQUEST, "Transport must be tcp or udp, not \"" + value + "\"");
  }

  private static Duration time(String field, JsonElement value) {
    String text = JsonInput.string(field, value);
    return GoDuration.parse(text)
        .orElseThrow(
            () ->
                new HttpProblem(
                    BAD_REQUEST, field + " must be a time such as 30s, not \"" + text + "\""));
  }
}
