package io.paceline.consul.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import io.netty.util.NetUtil;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many blocking queries on the catalog this process may hold (ADR 125). Each takes a
 * connection, and a server limits the connections from one IP address (Consul: {@code
 * http_max_conns_per_client}), which other processes may share.
 *
 * <p>By default, a process behind a proxy holds no blocking queries, because all of the proxy's
 * clients share the proxy's address. Other kinds of address sharing, such as NAT, are detected only
 * when a server refuses a connection. The process then stops holding blocking queries, so that
 * registrations and other clients get through.
 *
 * <p>This class is confined to the driver thread.
 */
final class WatchBudget {
  private static final Logger log = LoggerFactory.getLogger(WatchBudget.class);

  /**
   * How long a budget decision stays valid. The period is long, because each retry may exhaust the
   * connection limit for other clients again.
   */
  private static final long VALID_NANOS = Duration.ofHours(1).toNanos();

  /**
   * The trial period of a new budget. It is long enough for several probes, each of which checks
   * whether the connection limit is exhausted.
   */
  private static final long TRIAL_NANOS = Duration.ofSeconds(40).toNanos();

  private final ServerGroup servers;
  private final boolean limited;
  private final Runnable onChange;

  private Pending<JsonElement> request = Pending.none();
  private int watches;
  private long grantedAt;
  private long expiresAt;

  /** Creates a budget, which is fixed unless the servers' connections are {@code limited}. */
  WatchBudget(ServerGroup servers, boolean limited, Runnable onChange) {
    this.servers = servers;
    this.limited = limited;
    this.onChange = onChange;
    this.expiresAt = servers.nanoTime();
  }

  int watches() {
    return watches;
  }

  /** Returns whether the budget is so new that it may still turn out to exhaust the limit. */
  boolean isOnTrial() {
    return limited && servers.nanoTime() - grantedAt < TRIAL_NANOS;
  }

  /** Decides on the budget, unless the last decision is still valid. */
  void refresh(ConsulAddress server) {
    if (servers.nanoTime() - expiresAt < 0 || request.isOpen()) {
      return;
    }
    if (servers.config().maxWatches().isPresent() || !limited) {
      set(servers.config().maxWatches().orElse(ClientConfig.WATCHES_MAX));
      return;
    }
    ConsulRequest read =
        ConsulRequest.get(servers.requestDeadline(), "status", "peers")
            .with(ReadConsistency.STALE)
            .with(WireRequest.Reuse.PIPELINED);
    request = servers.sendTo(server, read).map(ConsulResponse::json);
    request.onResult(
        json -> {
          if (json instanceof JsonArray peers && !peers.isEmpty()) {
            set(isDirect(servers.route(server), peers) ? ClientConfig.WATCHES_MAX : 0);
          }
        },
        e -> {
          // Only a proxy responds this way.
          if (e.kind() == Kind.DENIED || e.kind() == Kind.NOT_FOUND) {
            set(0);
          }
        });
  }

  /**
   * Returns whether the server is reached directly. That is the case if its address belongs to a
   * Raft peer, or is a loopback address while the peers have network addresses.
   */
  static boolean isDirect(ConsulAddress server, JsonArray peers) {
    InetAddress ip = NetUtil.createInetAddressFromIpAddressString(server.destination());
    List<InetAddress> ips =
        peers.asList().stream()
            .filter(JsonElement::isJsonPrimitive)
            .map(peer -> peer.getAsString().replaceFirst(":\\d+$", ""))
            .map(NetUtil::createInetAddressFromIpAddressString)
            .filter(Objects::nonNull)
            .toList();
    return ip != null
        && (ips.contains(ip)
            || (ip.isLoopbackAddress() && ips.stream().noneMatch(InetAddress::isLoopbackAddress)));
  }

  /** Releases the budget if a request has failed because of the connection limit. */
  void onFailure(ConsulException e) {
    if (limited && isOverLimit(e)) {
      if (watches > 0) {
        log.warn(
            "Consul accepts no more connections from this address; polling instead of watching for about an hour. To avoid that, raise limits.http_max_conns_per_client on the servers: {}",
            e.getMessage());
      }
      request.cancel();
      set(0);
    }
  }

  private static boolean isOverLimit(ConsulException e) {
    // Consul also responds with 429 to too many requests, and polling would add to those.
    return e.kind() == Kind.RATE_LIMITED
        ? !String.valueOf(e.getMessage()).contains("rate limit exceeded")
        : e.getCause() instanceof Exchange.NotSentException notSent
            && notSent.getCause() instanceof Dialer.HandshakeClosedException;
  }

  private void set(int allowed) {
    if (allowed > watches) {
      grantedAt = servers.nanoTime();
    }
    watches = allowed;
    expiresAt = servers.nanoTime() + VALID_NANOS + servers.random().nextLong(VALID_NANOS / 4);
    onChange.run();
  }
}
