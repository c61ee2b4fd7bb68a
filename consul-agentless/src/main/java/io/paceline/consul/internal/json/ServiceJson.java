package io.paceline.consul.internal.json;

import static java.util.Objects.requireNonNullElse;

import com.google.auto.value.AutoBuilder;
import com.google.gson.JsonObject;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.consul.internal.json.Unsupported.Feature;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A service on a node (Consul: {@code NodeService}), as returned by {@code /v1/health/service} and
 * {@code /v1/catalog/node} and accepted by {@code /v1/catalog/register}.
 */
@Unsupported(feature = Feature.SERVICE_KIND, fields = "Kind")
@Unsupported(
    feature = Feature.MESH,
    fields = {"Proxy", "Connect"})
@Unsupported(feature = Feature.UNIX_SOCKET, fields = "SocketPath")
@Unsupported(feature = Feature.PORTS, fields = "Ports")
@Unsupported(
    feature = Feature.TENANCY,
    fields = {"Namespace", "Partition", "PeerName"})
@Ignored({"Token", "CreateIndex", "ModifyIndex", "ContentHash", "Datacenter"})
public record ServiceJson(
    @SerializedName("ID") String id,
    @SerializedName(value = "Service", alternate = "Name") String service,
    List<String> tags,
    String address,
    @Nullable Map<String, ServiceAddressJson> taggedAddresses,
    @JsonAdapter(NullIfEmpty.class) Map<String, String> meta,
    @Nullable Integer port,
    @Nullable List<NamedPort> ports,
    @Nullable WeightsJson weights,
    @Nullable Boolean enableTagOverride,
    @Nullable Proxy proxy,
    @Nullable RawJson connect,
    @Nullable String peerName,
    @Nullable String transport,
    @Nullable String zone,
    @Nullable String warmUp,
    @Nullable String startedAt,
    @Nullable String drainingUntil,
    @Nullable String drain,
    ServiceDefinitionJson.@Nullable Place locality,
    @Nullable Long createIndex,
    @Nullable Long modifyIndex) {

  /** One of a service's ports, in responses since Consul 1.22. */
  public record NamedPort(int port, @SerializedName("Default") boolean isDefault) {}

  /** Proxy settings. Consul includes them for every service, even one that is not a proxy. */
  public record Proxy(String mode, @Nullable RawJson meshGateway, @Nullable RawJson expose) {
    static final Proxy NONE = new Proxy("", RawJson.EMPTY_OBJECT, RawJson.EMPTY_OBJECT);
  }

  /**
   * Returns the HTTP API representation of the instance. As in Consul, only this format omits a
   * port of 0.
   */
  public static ServiceJson of(ServiceInstance instance) {
    ServiceExtras extras = ServiceExtras.of(instance);
    return commonFields(instance)
        .id(idAtNode(instance))
        .taggedAddresses(ServiceAddressJson.taggedAddressesOf(instance))
        .meta(instance.meta())
        .port(instance.port() == 0 ? null : instance.port())
        .weights(WeightsJson.of(instance.weights()))
        .enableTagOverride(instance.enableTagOverride())
        .proxy(Proxy.NONE)
        .connect(RawJson.EMPTY_OBJECT)
        .peerName("")
        .transport(extras.transport())
        .zone(extras.zone())
        .warmUp(extras.warmUp())
        .startedAt(extras.startedAt())
        .drainingUntil(extras.drainingUntil())
        .createIndex(0L)
        .modifyIndex(0L)
        .build();
  }

  /**
   * Converts an instance to send to the Consul servers, which reject unknown fields.
   *
   * @param meta the instance's metadata, plus entries that encode the fields Consul lacks
   */
  public static ServiceJson forServers(ServiceInstance instance, Map<String, String> meta) {
    return commonFields(instance)
        .id(instance.id())
        .taggedAddresses(ServiceAddressJson.taggedAddressesOf(instance))
        .meta(meta)
        .port(instance.port())
        .weights(WeightsJson.of(instance.weights()))
        .enableTagOverride(instance.enableTagOverride() ? Boolean.TRUE : null)
        .build();
  }

  private static Builder commonFields(ServiceInstance instance) {
    return new AutoBuilder_ServiceJson_Builder()
        .service(instance.service())
        .tags(instance.tags())
        .address(instance.address().orElse(""));
  }

  /**
   * Returns the registry ID for a service on an external node. The ID is prefixed with the node
   * name, because service IDs are unique only per node but must be unique within the member's
   * registry.
   */
  public static String externalId(String node, String id) {
    return node + "/" + id;
  }

  /** Returns the service ID without its node prefix. This is the inverse of {@link #externalId}. */
  public static String idAtNode(ServiceInstance instance) {
    if (instance.externalNode().isEmpty()) {
      return instance.id(); // fast path: this runs for each instance in each response
    }
    String prefix = externalId(instance.node().orElseThrow(), "");
    return instance.id().startsWith(prefix)
        ? instance.id().substring(prefix.length())
        : instance.id();
  }

  /**
   * Converts an instance from a server response, without its node and checks.
   *
   * @throws IllegalArgumentException if the catalog model rejects the instance. The returned
   *     builder may also throw this exception
   */
  public InstanceBuilder toInstance() {
    return InstanceBuilder.of(service)
        .id(id)
        .address(address)
        .port(defaultPort())
        .zone(locality == null ? "" : locality.zone())
        .tags(tags)
        .meta(meta)
        .taggedAddresses(ServiceAddressJson.usable(requireNonNullElse(taggedAddresses, Map.of())))
        .enableTagOverride(Boolean.TRUE.equals(enableTagOverride))
        .weights(weights == null ? Weights.DEFAULT : weights.clamped());
  }

  /** The servers fill in the port of a service with named ports only on some endpoints. */
  private int defaultPort() {
    int given = requireNonNullElse(port, 0);
    return given != 0 || ports == null
        ? given
        : ports.stream().filter(NamedPort::isDefault).findFirst().map(NamedPort::port).orElse(0);
  }

  /**
   * Like {@link #toInstance}, but includes the Paceline extension fields. This is the inverse of
   * {@link #of}.
   *
   * @throws IllegalArgumentException if an extension field is invalid
   */
  public InstanceBuilder toInstanceWithExtras() {
    InstanceBuilder instance = toDefinition().addExtras(toInstance());
    try {
      Optional.ofNullable(startedAt).map(Instant::parse).ifPresent(instance::startedAt);
      Optional.ofNullable(drainingUntil).map(Instant::parse).ifPresent(instance::drainingUntil);
    } catch (DateTimeException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "StartedAt and DrainingUntil must be times such as 2030-01-31T12:00:00Z", e);
    }
    return instance;
  }

  /** Converts a service from a client request to the equivalent agent service definition. */
  public ServiceDefinitionJson toDefinition() {
    return new ServiceDefinitionJson(
        id,
        service,
        tags,
        address,
        requireNonNullElse(taggedAddresses, Map.of()),
        meta,
        requireNonNullElse(port, 0),
        weights == null || weights.isZero() ? null : weights,
        Boolean.TRUE.equals(enableTagOverride),
        transport,
        requireNonNullElse(zone, ""),
        warmUp,
        drain,
        locality,
        new JsonObject(),
        List.of());
  }

  /** Sets the fields by name. A nullable field that is not set is omitted from the JSON. */
  @AutoBuilder
  interface Builder {
    Builder id(String value);

    Builder service(String value);

    Builder tags(List<String> value);

    Builder address(String value);

    Builder taggedAddresses(@Nullable Map<String, ServiceAddressJson> value);

    Builder meta(Map<String, String> value);

    Builder port(@Nullable Integer value);

    Builder ports(@Nullable List<NamedPort> value);

    Builder weights(@Nullable WeightsJson value);

    Builder enableTagOverride(@Nullable Boolean value);

    Builder proxy(@Nullable Proxy value);

    Builder connect(@Nullable RawJson value);

    Builder peerName(@Nullable String value);

    Builder transport(@Nullable String value);

    Builder zone(@Nullable String value);

    Builder warmUp(@Nullable String value);

    Builder startedAt(@Nullable String value);

    Builder drainingUntil(@Nullable String value);

    Builder drain(@Nullable String value);

    Builder locality(ServiceDefinitionJson.@Nullable Place value);

    Builder createIndex(@Nullable Long value);

    Builder modifyIndex(@Nullable Long value);

    ServiceJson build();
  }
}
