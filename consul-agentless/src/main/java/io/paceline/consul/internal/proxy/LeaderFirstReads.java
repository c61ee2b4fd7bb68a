package io.paceline.consul.internal.proxy;

import io.paceline.catalog.Subscription;
import io.paceline.consul.internal.client.FailoverClient;
import io.paceline.consul.internal.driver.DriverFuture;
import io.paceline.consul.internal.message.RelayedResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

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
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  /** A request that has reached a hung leader would not notice its successor, so we renew it. */
  private static final long RENEWAL_NANOS = Duration.ofSeconds(3).toNanos();

  private final FailoverClient servers;
  private final Function<ForwardedRequest, DriverFuture<RelayedResponse>> send;

  /** The datacenters whose leader is overdue, each with the latest read that has skipped it. */
  private final Map<String, Optional<ForwardedRequest>> overdue = new HashMap<>();

  LeaderFirstReads(
      FailoverClient servers, Function<ForwardedRequest, DriverFuture<RelayedResponse>> send) {
    this.servers = servers;
    this.send = send;
  }

  DriverFuture<RelayedResponse> read(ForwardedRequest read) {
    String datacenter = read.parameter("dc");
    if (overdue.replace(datacenter, Optional.of(read)) != null) {
      return send.apply(read.staleByDefault());
    }
    return fromLeader(datacenter, read)
        .then(got -> got.map(DriverFuture::of).orElseGet(() -> send.apply(read.staleByDefault())));
  }

  /** Returns the leader's response, or empty if it fails or is overdue. */
  private DriverFuture<Optional<RelayedResponse>> fromLeader(
      String datacenter, ForwardedRequest read) {
    DriverFuture<RelayedResponse> request = send.apply(read);
    DriverFuture<Optional<RelayedResponse>> result = new DriverFuture<>();
    Runnable giveUp =
        () -> {
          if (overdue.containsKey(datacenter)) {
            request.cancel();
          } else {
            servers.monitor().probeSoon();
            awaitLeader(datacenter, request);
          }
          result.complete(Optional.empty());
        };
    Subscription timeout = servers.driver().schedule(TIMEOUT_NANOS, giveUp);
    result.onCancel(request::cancel);
    request.onResult(
        response -> {
          if (result.isOpen() && !response.isServerFailure()) {
            result.complete(Optional.of(response));
          } else {
            response.discard();
            result.complete(Optional.empty());
          }
        },
        _ -> result.complete(Optional.empty()));
    return result.whenEnded(timeout::close);
  }

  /** Counts the leader as overdue until the request ends, or until no client reads anymore. */
  private void awaitLeader(String datacenter, DriverFuture<RelayedResponse> request) {
    overdue.put(datacenter, Optional.empty());
    Runnable renew =
        () -> {
          request.cancel();
          overdue.remove(datacenter).ifPresent(read -> awaitLeader(datacenter, send.apply(read)));
        };
    Subscription renewal = servers.driver().schedule(RENEWAL_NANOS, renew);
    Runnable end =
        () -> {
          renewal.close();
          overdue.remove(datacenter);
        };
    request
        .fork()
        .onResult(
            response -> {
              response.discard();
              end.run();
            },
            _ -> end.run());
  }
}
