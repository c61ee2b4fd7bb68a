package io.paceline.consul.internal.json;

import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance in the flattened format returned by {@code /v1/catalog/service} (Consul: {@code
 * ServiceNode}).
 */
public record ServiceNodeJson(
    @SerializedName("ID") String id,
    String node,
    String address,
    String datacenter,
    @JsonAdapter(NullIfEmpty.class) Map<String, String> taggedAddresses,
    @JsonAdapter(NullIfEmpty.class) Map<String, String> nodeMeta,
    String serviceKind,
    @SerializedName("ServiceID") String serviceId,
    String serviceName,
    List<String> serviceTags,
    String serviceAddress,
    @Nullable Map<String, ServiceAddressJson> serviceTaggedAddresses,
    WeightsJson serviceWeights,
    Map<String, String> serviceMeta,
    int servicePort,
    @Nullable RawJson servicePorts,
    String serviceSocketPath,
    boolean serviceEnableTagOverride,
    ServiceJson.Proxy serviceProxy,
    @Nullable RawJson serviceConnect,
    @Nullable RawJson serviceLocality,
    @Nullable String serviceTransport,
    @Nullable String serviceZone,
    @Nullable String serviceWarmUp,
    @Nullable String serviceStartedAt,
    @Nullable String serviceDrainingUntil,
    long createIndex,
    long modifyIndex) {

  /** Returns the HTTP API representation of the entry. */
  public static ServiceNodeJson of(ServiceEntry entry) {
    NodeEntry node = entry.node();
    ServiceInstance instance = entry.instance();
    ServiceExtras extras = ServiceExtras.of(instance);
    return new ServiceNodeJson(
        node.id().orElse(""),
        node.name(),
        node.address(),
        node.dc(),
        NodeJson.taggedAddresses(node),
        node.meta(),
        "",
        ServiceJson.idAtNode(instance),
        instance.service(),
        instance.tags(),
        instance.address().orElse(""),
        ServiceAddressJson.taggedAddressesOf(instance),
        WeightsJson.of(instance.weights()),
        instance.meta(),
        instance.port(),
        RawJson.NULL,
        "",
        instance.enableTagOverride(),
        ServiceJson.Proxy.NONE,
        RawJson.EMPTY_OBJECT,
        RawJson.NULL,
        extras.transport(),
        extras.zone(),
        extras.warmUp(),
        extras.startedAt(),
        extras.drainingUntil(),
        0,
        0);
  }
}
