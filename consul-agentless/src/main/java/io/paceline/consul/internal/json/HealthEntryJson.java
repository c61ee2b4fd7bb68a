package io.paceline.consul.internal.json;

import io.paceline.catalog.ServiceEntry;
import java.util.List;

/** One entry of {@code /v1/health/service} (Consul: {@code CheckServiceNode}). */
public record HealthEntryJson(NodeJson node, ServiceJson service, List<CheckJson> checks) {
  /** Converts a service entry, given all the checks that determine its health. */
  public static HealthEntryJson of(ServiceEntry entry, List<CheckJson> checks) {
    return new HealthEntryJson(NodeJson.of(entry.node()), ServiceJson.of(entry.instance()), checks);
  }
}
