package io.paceline.consul.internal.json;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.SuspicionLevel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One entry of {@code /v1/health/service} (Consul: {@code CheckServiceNode}).
 *
 * @param confirmedSuspect true if two members suspect the instance's owner, and otherwise absent.
 *     Consul has no such field. An unconfirmed suspicion is left out, because it would wake
 *     blocking queries without affecting which instance a client chooses
 */
public record HealthEntryJson(
    NodeJson node,
    ServiceJson service,
    List<CheckJson> checks,
    @Nullable Boolean confirmedSuspect) {
  /** Converts a service entry, given all the checks that determine its health. */
  public static HealthEntryJson of(ServiceEntry entry, List<CheckJson> checks) {
    return new HealthEntryJson(
        NodeJson.of(entry.node()),
        ServiceJson.of(entry.instance()),
        checks,
        entry.suspicion() == SuspicionLevel.CONFIRMED ? true : null);
  }

  /** Returns how strongly the instance's owner is suspected, as far as the entry tells. */
  public SuspicionLevel suspicion() {
    return Boolean.TRUE.equals(confirmedSuspect) ? SuspicionLevel.CONFIRMED : SuspicionLevel.NONE;
  }
}
