package io.paceline.dns;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.dns.config.DnsConfig;
import java.time.Duration;
import org.xbill.DNS.Rcode;

/**
 * Determines how a stale catalog affects responses. Checks the catalog once a second. Owned by one
 * event loop.
 */
final class Staleness {
  /** RFC 8914 section 4.4. */
  static final int STALE_ANSWER = 3;

  /** Section 4.20. */
  private static final int STALE_NXDOMAIN = 19;

  /** Section 4.23. */
  static final int NO_REACHABLE_AUTHORITY = 22;

  private final ServiceCatalog catalog;
  private final DnsConfig config;

  private long checkedSeconds = Long.MIN_VALUE;
  private boolean stale;
  private boolean tooStale;

  Staleness(ServiceCatalog catalog, DnsConfig config) {
    this.catalog = catalog;
    this.config = config;
  }

  /** Whether the catalog is too far behind to answer from. */
  boolean forbids(long nowSeconds) {
    check(nowSeconds);
    return tooStale;
  }

  /** The extended error of a response from this catalog; -1 for none. */
  int reason(ResponseTemplate response) {
    if (!stale || !response.authoritative) {
      return response.extendedError;
    }
    return response.rcode == Rcode.NXDOMAIN ? STALE_NXDOMAIN : STALE_ANSWER;
  }

  boolean isStale() {
    return stale;
  }

  private void check(long nowSeconds) {
    if (nowSeconds != checkedSeconds) {
      checkedSeconds = nowSeconds;
      Duration age = catalog.staleness();
      stale = !age.isZero();
      tooStale = stale && (!config.allowStale() || age.compareTo(config.maxStale()) > 0);
    }
  }
}
