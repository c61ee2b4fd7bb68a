package io.paceline.dns;

import java.time.Duration;

/**
 * Limits on serving stale data after the catalog has lost its source, for example all Consul
 * servers. Within the limits, EDNS clients get the extended error "Stale Answer" (RFC 8914). Beyond
 * them, queries in the server's zones get SERVFAIL with "No Reachable Authority".
 *
 * @param allowed whether stale data is served (Consul's {@code allow_stale})
 * @param max how long it is served after the source was lost ({@code max_stale}). A longer outage
 *     of the source becomes an outage for all clients
 */
public record StaleSettings(boolean allowed, Duration max) {
  /** Consul's default: ten years, which is effectively unlimited. */
  public static final StaleSettings DEFAULT = new StaleSettings(true, Duration.ofDays(3_650));

  public StaleSettings {
    if (max.isNegative()) {
      throw new IllegalArgumentException("maximum staleness (" + max + ") must not be negative");
    }
  }
}
