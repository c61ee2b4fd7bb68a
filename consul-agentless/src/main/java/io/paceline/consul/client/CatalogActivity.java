package io.paceline.consul.client;

import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.settings.ConsulAddress;
import java.time.Duration;

/**
 * Reports that a node, a service or a check may have changed, by following the catalog's index.
 *
 * <p>Reading that index is cheap, but a server scans its whole catalog for the only query that
 * blocks on it. So the index is polled, and that query is used only while the catalog is quiet. A
 * failure counts as a change. This class belongs to the driver's thread.
 */
public final class CatalogActivity {
  private static final long QUIET_NANOS = Duration.ofSeconds(30).toNanos();

  private final ServerGroup servers;
  private final Runnable onChange;

  private Pending<Long> request = Pending.of(0L);
  private long index; // 0 if it is unknown
  private long changedAt;

  CatalogActivity(ServerGroup servers, Runnable onChange) {
    this.servers = servers;
    this.onChange = onChange;
  }

  /**
   * Returns an empty read that needs no ACL rule. With {@code node-meta}, Consul gives the checks
   * of an unknown service the index of the whole catalog.
   */
  public static ConsulRequest indexRequest(Duration timeout) {
    return ConsulRequest.get(timeout, "health", "checks", "_probe").indexOnly();
  }

  /** Reads the index, unless a request is in progress. An agent has no such index. */
  void poll(ConsulAddress server) {
    if (servers.kind() == ServerKind.AGENT) {
      onChange.run();
    } else if (!request.isOpen()) {
      request = send(server, indexRequest(servers.requestDeadline()));
      request.onResult(found -> onPolled(server, found), e -> changeTo(0));
    }
  }

  private void onPolled(ConsulAddress server, long found) {
    if (found != index || found == 0) {
      changeTo(found);
    } else if (servers.nanoTime() - changedAt >= QUIET_NANOS) {
      onChange.run(); // a load balancer may have sent the last reads to a server that lagged
      block(server);
    }
  }

  private void block(ConsulAddress server) {
    Duration wait = servers.blockingWait();
    long waitEndsAt = servers.nanoTime() + wait.toNanos();
    ConsulRequest noNodes =
        ConsulRequest.get(servers.requestDeadline(), "internal", "ui", "nodes")
            .with("filter", "Node == \"\"")
            .with(ReadConsistency.STALE);
    request = send(server, noNodes.blocking(index, wait));
    request.onResult(
        found -> {
          // Restoring a backup ends the wait early, with the old index.
          if (found == index && servers.nanoTime() - waitEndsAt >= 0) {
            block(server);
          } else {
            changeTo(found);
          }
        },
        e -> changeTo(0));
  }

  private Pending<Long> send(ConsulAddress server, ConsulRequest read) {
    return servers.sendTo(server, read).map(response -> response.headers().index().orElse(0));
  }

  /** Takes the index from a probe, in case the blocking query waits at a server that hangs. */
  void onProbe(long found) {
    if (index != 0 && found != index) {
      changeTo(found);
    }
  }

  private void changeTo(long found) {
    request.cancel();
    index = found;
    changedAt = servers.nanoTime();
    onChange.run();
  }

  /** Aborts the request, and forgets the index. */
  void reset() {
    request.cancel();
    index = 0;
  }
}
