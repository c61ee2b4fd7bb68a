package io.paceline.dns.internal.query;

import io.paceline.common.internal.ratelimit.RepeatFilter;
import java.util.concurrent.atomic.LongAdder;
import org.xbill.DNS.Rcode;

/**
 * Counters for a running server. The agent exposes them as {@code paceline.dns.*} metrics.
 * Thread-safe.
 */
public final class DnsCounters {
  private final RepeatFilter connectionLimitLogs = new RepeatFilter();
  private final RepeatFilter failureLogs = new RepeatFilter();

  public final LongAdder udpQueries = new LongAdder();
  public final LongAdder tcpQueries = new LongAdder();
  public final LongAdder cacheHits = new LongAdder();
  public final LongAdder dropped = new LongAdder();
  public final LongAdder malformed = new LongAdder();
  public final LongAdder refused = new LongAdder();
  public final LongAdder nxdomain = new LongAdder();
  public final LongAdder servfail = new LongAdder();
  public final LongAdder truncated = new LongAdder();
  public final LongAdder rateLimited = new LongAdder();
  public final LongAdder forwarded = new LongAdder();
  public final LongAdder stale = new LongAdder();
  public final LongAdder failures = new LongAdder();
  public final LongAdder sendsFailed = new LongAdder();
  public final LongAdder connections = new LongAdder();
  public final LongAdder connectionsRejected = new LongAdder();
  public final LongAdder connectionsEvicted = new LongAdder();
  public final LongAdder connectionsTimedOut = new LongAdder();

  void countResponse(int rcode) {
    switch (rcode) {
      case Rcode.FORMERR -> malformed.increment();
      case Rcode.REFUSED -> refused.increment();
      case Rcode.NXDOMAIN -> nxdomain.increment();
      case Rcode.SERVFAIL -> servfail.increment();
      default -> {}
    }
  }

  /** Counts an internal error and returns whether it should be logged. */
  boolean countFailure(Throwable error, long nowNanos) {
    failures.increment();
    return failureLogs.isNew(error, nowNanos);
  }

  /** Returns whether to log that a connection limit is reached. Each named limit is logged once. */
  public boolean mayLogConnectionLimit(String limit, long nowNanos) {
    return connectionLimitLogs.isNew(limit, nowNanos);
  }
}
