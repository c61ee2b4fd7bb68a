package io.paceline.consul.internal.json;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.ServiceInstance;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A registered service as returned by the {@code /v1/agent/} endpoints (Consul: {@code
 * AgentService}).
 */
public record AgentServiceJson(
    @SerializedName("ID") String id,
    String service,
    List<String> tags,
    Map<String, String> meta,
    int port,
    String address,
    @Nullable Map<String, ServiceAddressJson> taggedAddresses,
    WeightsJson weights,
    boolean enableTagOverride,
    @Nullable String transport,
    @Nullable String zone,
    @Nullable String warmUp,
    @Nullable String startedAt,
    @Nullable String drainingUntil,
    @Nullable String contentHash,
    String datacenter) {

  /** Converts an instance, without a content hash. */
  public static AgentServiceJson of(ServiceInstance instance, String datacenter) {
    return of(instance, datacenter, null);
  }

  /** Converts an instance, including the content hash if it is non-null. */
  public static AgentServiceJson of(
      ServiceInstance instance, String datacenter, @Nullable String contentHash) {
    ServiceExtras extras = ServiceExtras.of(instance);
    return new AgentServiceJson(
        ServiceJson.idAtNode(instance),
        instance.service(),
        instance.tags(),
        instance.meta(),
        instance.port(),
        instance.address().orElse(""),
        ServiceAddressJson.taggedAddressesOf(instance),
        WeightsJson.of(instance.weights()),
        instance.enableTagOverride(),
        extras.transport(),
        extras.zone(),
        extras.warmUp(),
        extras.startedAt(),
        extras.drainingUntil(),
        contentHash,
        datacenter);
  }
}
