package io.paceline.consul.client;

import io.paceline.common.ratelimit.Backoff;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.settings.ConsulAddress;
import java.time.Duration;

/**
 * Tells for how long polls are worthwhile, with one blocking query that any change of a node, a
 * service or a check ends. Its filter matches nothing, so the response is only an index.
 *
 * <p>A change starts a period of polling, and the query is repeated only after it. One poll would
 * not do, because a load balancer may send it to a server that lags. The period doubles while the
 * catalog stays busy, because a server scans its whole catalog for this query. A failure counts as
 * a change, so polling works without the query too.
 *
 * <p>This class belongs to the driver's thread.
 */
final class CatalogActivity {
  private static final Duration PERIOD_FIRST = Duration.ofSeconds(1);
  private static final Duration PERIOD_LONGEST = Duration.ofSeconds(16);
  private static final long QUIET_NANOS = Duration.ofSeconds(3).toNanos();

  private final ServerGroup servers;
  private final Runnable onChange;
  private final Backoff period = Backoff.withoutJitter(PERIOD_FIRST, PERIOD_LONGEST);

  private Pending<Long> query = Pending.of(0L);
  private long index;
  private long pollUntil;

  CatalogActivity(ServerGroup servers, Runnable onChange) {
    this.servers = servers;
    this.onChange = onChange;
  }

  /** Returns whether a read that was sent at this time may have missed a change. */
  boolean mayHaveChangedSince(long nanos) {
    return index == 0 || nanos - pollUntil < 0;
  }

  /** Waits for the next change, if the period of polling is over. An agent has no such query. */
  void watch(ConsulAddress server) {
    long sentAt = servers.nanoTime();
    if (query.isOpen() || sentAt - pollUntil < 0 || servers.kind() == ServerKind.AGENT) {
      return;
    }
    Duration wait = servers.blockingWait();
    ConsulRequest request =
        ConsulRequest.get(servers.requestDeadline(), "internal", "ui", "nodes")
            .with(ReadConsistency.STALE)
            .with("filter", "Node == \"\"")
            .with(WireRequest.Reuse.PIPELINED)
            .blocking(index, wait);
    query = servers.sendTo(server, request).map(response -> response.headers().index().orElse(0));
    query.onResult(
        found -> {
          if (found != index) {
            startPeriod(found, sentAt);
          } else if (servers.nanoTime() - sentAt < wait.toNanos()) { // a backup was restored
            startPeriod(0, sentAt);
          } else {
            watch(server);
          }
        },
        failure -> startPeriod(0, sentAt));
  }

  private void startPeriod(long found, long sentAt) {
    if (servers.nanoTime() - sentAt >= QUIET_NANOS) {
      period.reset();
    }
    index = found;
    pollUntil = servers.nanoTime() + period.nextNanos();
    onChange.run();
  }

  /** Returns whether the query should have returned, because another read has seen this index. */
  boolean hasMissed(long seen) {
    return query.isOpen() && index > 0 && seen > index;
  }

  /** Aborts the query, and forgets its index. */
  void reset() {
    query.cancel();
    index = 0;
    pollUntil = servers.nanoTime() + PERIOD_FIRST.toNanos();
  }
}
