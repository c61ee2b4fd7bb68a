package io.paceline.dns;

import java.time.Duration;

/**
 * The SOA timers for secondary servers (RFC 1035 section 3.3.13; Consul: {@code soa}). This server
 * has no secondaries. The SOA minimum, which resolvers do use, is {@link TtlSettings#negative}.
 *
 * @param refresh how often a secondary checks the serial
 * @param retry the delay after a failed refresh
 * @param expire how long a secondary serves the zone without a refresh
 */
public record SoaSettings(Duration refresh, Duration retry, Duration expire) {
  /** Consul's: an hour, ten minutes, a day. */
  public static final SoaSettings DEFAULT =
      new SoaSettings(Duration.ofHours(1), Duration.ofMinutes(10), Duration.ofDays(1));

  public SoaSettings {
    TtlSettings.seconds("SOA refresh", refresh);
    TtlSettings.seconds("SOA retry", retry);
    TtlSettings.seconds("SOA expire", expire);
  }
}
