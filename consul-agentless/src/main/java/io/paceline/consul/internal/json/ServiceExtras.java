package io.paceline.consul.internal.json;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Paceline's extension fields for a service. Fields left at their defaults are null. */
public record ServiceExtras(
    @Nullable String transport,
    @Nullable String zone,
    @Nullable String warmUp,
    @Nullable String startedAt,
    @Nullable String drainingUntil) {

  /** Extracts an instance's extension fields. */
  public static ServiceExtras of(ServiceInstance instance) {
    return new ServiceExtras(
        instance.transport() == Transport.TCP ? null : instance.transport().label(),
        instance.zone().orElse(null),
        instance.warmUp().isZero() ? null : GoDuration.text(instance.warmUp()),
        instance.startedAt().map(Instant::toString).orElse(null),
        instance.drainingUntil().map(Instant::toString).orElse(null));
  }
}
