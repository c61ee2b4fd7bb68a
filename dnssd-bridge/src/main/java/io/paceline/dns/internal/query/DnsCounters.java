package io.paceline.dns.internal.query;

import io.paceline.common.internal.ratelimit.TokenBucket;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.xbill.DNS.Rcode;

/**
 * Counters for a running server. The agent exposes them as {@code paceline.dns.*} metrics.
 * Thread-safe.
 */
public final class DnsCounters {
  private final TokenBucket connectionLimitLogs = TokenBucket.onePer(Duration.ofMinutes(1));
  private final TokenBucket failureLogs = TokenBucket.onePer(Duration.ofMinutes(1));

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
  synchronized boolean countFailure(long nowNanos) {
    failures.increment();
    return failureLogs.tryTake(nowNanos);
  }

  /** Returns whether to log a connection limit warning, which is throttled to one per minute. */
  public synchronized boolean mayLogConnectionLimit(long nowNanos) {
    return connectionLimitLogs.tryTake(nowNanos);
  }
}
