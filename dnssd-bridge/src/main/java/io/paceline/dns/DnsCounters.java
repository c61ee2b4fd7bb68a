package io.paceline.dns;

import io.paceline.ratelimit.TokenBucket;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.xbill.DNS.Rcode;

/** The counters of a running server. Thread-safe. */
final class DnsCounters {
  private final TokenBucket failureLogs = TokenBucket.onePer(Duration.ofMinutes(1));

  final LongAdder udpQueries = new LongAdder();
  final LongAdder tcpQueries = new LongAdder();
  final LongAdder cacheHits = new LongAdder();
  final LongAdder dropped = new LongAdder();
  final LongAdder malformed = new LongAdder();
  final LongAdder refused = new LongAdder();
  final LongAdder nxdomain = new LongAdder();
  final LongAdder truncated = new LongAdder();
  final LongAdder rateLimited = new LongAdder();
  final LongAdder forwarded = new LongAdder();
  final LongAdder updates = new LongAdder();
  final LongAdder updatesRejected = new LongAdder();
  final LongAdder stale = new LongAdder();
  final LongAdder failures = new LongAdder();
  final LongAdder tlsHandshakes = new LongAdder();
  final LongAdder tlsHandshakesFailed = new LongAdder();
  final LongAdder connections = new LongAdder();
  final LongAdder connectionsRejected = new LongAdder();
  final LongAdder connectionsTimedOut = new LongAdder();

  void countResponse(int rcode) {
    switch (rcode) {
      case Rcode.FORMERR -> malformed.increment();
      case Rcode.REFUSED -> refused.increment();
      case Rcode.NXDOMAIN -> nxdomain.increment();
      default -> {}
    }
  }

  /** Counts an internal error, and returns whether to log it. */
  synchronized boolean countFailure(long nowNanos) {
    failures.increment();
    return failureLogs.tryTake(nowNanos);
  }
}
