package io.paceline.http.internal.catalog;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.consul.internal.json.ServiceExtras;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An instance as returned by the {@code /v1/paceline/} endpoints. */
public record InstanceJson(
    String service,
    @SerializedName("ID") String id,
    String node,
    String member,
    String address,
    int port,
    String transport,
    List<String> tags,
    Map<String, String> meta,
    String status,
    String state,
    boolean suspect,
    @Nullable Boolean maintenance,
    @Nullable String zone,
    @Nullable String warmUp,
    @Nullable String startedAt,
    @Nullable String drainingUntil) {

  /** Converts a catalog entry. */
  public static InstanceJson of(ServiceEntry entry) {
    ServiceInstance instance = entry.instance();
    ServiceExtras extras = ServiceExtras.of(instance);
    return new InstanceJson(
        instance.service(),
        instance.id(),
        entry.node().name(),
        MemberNode.hostName(entry.node()),
        entry.address(),
        instance.port(),
        instance.transport().label(),
        instance.tags(),
        instance.meta(),
        instance.health().text(),
        InstanceState.of(entry).text(),
        entry.isSuspect(),
        InstanceState.ofChecks(entry) == InstanceState.MAINTENANCE ? true : null,
        extras.zone(),
        extras.warmUp(),
        extras.startedAt(),
        extras.drainingUntil());
  }
}
