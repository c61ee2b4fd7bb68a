package io.paceline.consul.internal.proxy;

import io.paceline.catalog.Subscription;
import io.paceline.consul.internal.client.FailoverClient;
import io.paceline.consul.internal.driver.DriverFuture;
import io.paceline.consul.internal.message.RelayedResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The catalog and health reads that name no consistency mode (rule A9). As with a Consul agent,
 * they go to the leader, so that a client sees its own writes. If that fails or is overdue, they
 * become stale reads, so that they work during an election.
 *
 * <p>While a read is overdue, the following ones don't wait for the leader. One of them at a time
 * still asks it in the background. A server holds that request until a leader is elected, so its
 * response tells us at once when to stop.
 *
 * <p>This class is confined to the driver thread.
 */
final class LeaderFirstReads {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** A request that has reached a hung leader would not notice its successor, so we renew it. */
  private static final long RENEWAL_NANOS = Duration.ofSeconds(3).toNanos();

  private final FailoverClient servers;
  private final ConsulProxy proxy;

  /** The datacenters whose leader is overdue, each with the latest read that has skipped it. */
  private final Map<String, Optional<ForwardedRequest>> overdue = new HashMap<>();

  LeaderFirstReads(FailoverClient servers, ConsulProxy proxy) {
    this.servers = servers;
    this.proxy = proxy;
  }

  DriverFuture<RelayedResponse> read(ForwardedRequest read) {
    String datacenter = read.parameter("dc");
    if (overdue.replace(datacenter, Optional.of(read)) != null) {
      return proxy.fromServers(read.staleByDefault());
    }
    DriverFuture<RelayedResponse> request = proxy.fromServers(read);
    return proxy.withFallback(
        request,
        TIMEOUT,
        () -> {
          if (overdue.containsKey(datacenter)) {
            request.cancel();
          } else if (request.isOpen()) {
            servers.monitor().probeSoon();
            awaitLeader(datacenter, request);
          }
          return Optional.of(proxy.fromServers(read.staleByDefault()));
        });
  }

  /** Counts the leader as overdue until the request ends, or until no client reads anymore. */
  private void awaitLeader(String datacenter, DriverFuture<RelayedResponse> request) {
    overdue.put(datacenter, Optional.empty());
    Runnable renew =
        () -> {
          request.cancel();
          Optional<ForwardedRequest> latest = overdue.remove(datacenter);
          latest.ifPresent(read -> awaitLeader(datacenter, proxy.fromServers(read)));
        };
    Subscription renewal = servers.driver().schedule(RENEWAL_NANOS, renew);
    request
        .fork()
        .whenEnded(renewal::close)
        .whenEnded(() -> overdue.remove(datacenter))
        .onResult(RelayedResponse::discard, _ -> {});
  }
}
