package io.paceline.consul.internal.json;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.TxtAttributes;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Paceline's extension fields for a service. Fields left at their defaults are null. */
public record ServiceExtras(
    @Nullable Map<String, @Nullable String> attributes,
    @Nullable String transport,
    @Nullable String zone,
    @Nullable String warmUp,
    @Nullable String startedAt,
    @Nullable String drainingUntil) {

  /**
   * Extracts an instance's extension fields. A TXT attribute without {@code =} maps to a null value
   * (RFC 6763 section 6.4).
   */
  public static ServiceExtras of(ServiceInstance instance) {
    Map<String, @Nullable String> attributes = new LinkedHashMap<>();
    for (TxtAttributes.Attribute attribute : instance.attributes().entries()) {
      attributes.put(attribute.key(), attribute.value().map(Bytes::utf8).orElse(null));
    }
    return new ServiceExtras(
        attributes.isEmpty() ? null : attributes,
        instance.transport() == Transport.TCP ? null : instance.transport().label(),
        instance.zone().orElse(null),
        instance.warmUp().isZero() ? null : GoDuration.text(instance.warmUp()),
        instance.startedAt().map(Instant::toString).orElse(null),
        instance.drainingUntil().map(Instant::toString).orElse(null));
  }
}
