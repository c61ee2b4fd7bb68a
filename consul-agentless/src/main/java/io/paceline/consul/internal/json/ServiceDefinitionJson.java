package io.paceline.consul.internal.json;

import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.consul.internal.json.Unsupported.Feature;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code PUT /v1/agent/service/register} (Consul: {@code ServiceDefinition}).
 *
 * <p>Paceline adds {@code Transport} ({@code tcp} or {@code udp}), {@code Zone}, and the Go
 * durations {@code WarmUp} and {@code Drain}.
 */
@Unsupported(feature = Feature.SERVICE_KIND, fields = "Kind")
@Unsupported(feature = Feature.SIDECAR, fields = "Connect")
@Unsupported(feature = Feature.MESH, fields = "Proxy")
@Unsupported(feature = Feature.UNIX_SOCKET, fields = "SocketPath")
@Unsupported(feature = Feature.PORTS, fields = "Ports")
@Unsupported(
    feature = Feature.TENANCY,
    fields = {"Namespace", "Partition"})
@Ignored("Token") // only used by Consul's ACLs
public record ServiceDefinitionJson(
    @SerializedName("ID") String id,
    String name,
    List<String> tags,
    String address,
    Map<String, ServiceAddressJson> taggedAddresses,
    Map<String, String> meta,
    int port,
    @Nullable WeightsJson weights,
    boolean enableTagOverride,
    @Nullable String transport,
    String zone,
    @Nullable String warmUp,
    @Nullable String drain,
    @Nullable Place locality,
    JsonObject check,
    List<JsonObject> checks) {

  /** A service's location (Consul: {@code Locality}). Paceline supports zones but not regions. */
  @Ignored(unknownFields = true)
  public record Place(String zone) {}

  /**
   * Returns the instance to register, with no node assigned.
   *
   * @throws IllegalArgumentException if a field is invalid; the message names the field and its
   *     value
   */
  public ServiceInstance toInstance() {
    if (AddressFamily.isUnspecified(address)) {
      throw new IllegalArgumentException("Invalid service address");
    }
    if (name.isEmpty()) {
      throw new IllegalArgumentException("Missing service name");
    }
    InstanceBuilder instance =
        InstanceBuilder.of(name)
            .id(id.isEmpty() ? name : id)
            .address(address)
            .port(port)
            .taggedAddresses(ServiceAddressJson.validated(taggedAddresses))
            .enableTagOverride(enableTagOverride)
            .tags(tags)
            .meta(meta)
            .weights(weights == null ? Weights.DEFAULT : weights.validated());
    return addExtras(instance).build();
  }

  /** Copies the Paceline extension fields to the builder. */
  InstanceBuilder addExtras(InstanceBuilder instance) {
    instance
        .transport(transport == null ? Transport.TCP : parseTransport(transport))
        .zone(zone.isEmpty() && locality != null ? locality.zone : zone)
        .warmUp(parseTime("WarmUp", warmUp));
    Duration draining = parseTime("Drain", drain);
    if (!draining.isZero()) {
      instance.drainingUntil(Instant.now().plus(draining));
    }
    return instance;
  }

  /**
   * Returns the non-empty checks, with {@code Check} before {@code Checks} to match Consul's
   * numbering.
   *
   * @throws IllegalArgumentException if a check is invalid; see {@link
   *     ConsulJson#readRequest(JsonObject, Class)}
   */
  public List<CheckTypeJson> checkTypes() {
    return Stream.concat(Stream.of(check), checks.stream())
        .filter(json -> !Normalizer.isZero(json))
        .map(json -> ConsulJson.readRequest(json, CheckTypeJson.class))
        .toList();
  }

  private static Transport parseTransport(String label) {
    for (Transport known : Transport.values()) {
      if (known.label().equals(label)) {
        return known;
      }
    }
    throw new IllegalArgumentException(
        "Transport must be tcp or udp, not \"" + DisplayText.excerpt(label) + "\"");
  }

  private static Duration parseTime(String field, @Nullable String text) {
    return text == null
        ? Duration.ZERO
        : GoDuration.parse(text)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        field
                            + " must be a time such as 30s, not \""
                            + DisplayText.excerpt(text)
                            + "\""));
  }
}
