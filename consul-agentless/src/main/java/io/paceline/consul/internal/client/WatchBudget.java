package io.paceline.consul.internal.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import io.netty.util.NetUtil;
import io.paceline.consul.ConsulConfig;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.ReadConsistency;
import io.paceline.consul.internal.json.JsonText;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how many blocking catalog queries this process keeps open (ADR 12). Each query occupies a
 * connection, and servers limit connections per client IP address (Consul: {@code
 * http_max_conns_per_client}). Other processes may be using the same address.
 *
 * <p>By default, a process behind a proxy uses no blocking queries, because all of the proxy's
 * clients share its address. Other kinds of address sharing, such as NAT, are detected only when a
 * server refuses a connection. The process then stops using blocking queries to free up connections
 * for registrations and other clients.
 *
 * <p>This class is confined to the driver thread.
 */
final class WatchBudget {
  private static final Logger log = LoggerFactory.getLogger(WatchBudget.class);

  /**
   * How long to wait before re-evaluating the budget. The interval is long because every attempt to
   * raise the budget may hit the connection limit again and lock out other clients.
   */
  private static final long VALID_NANOS = Duration.ofHours(1).toNanos();

  /**
   * How long a newly raised budget is provisional. This leaves time for several probes to detect
   * whether the connection limit has been reached.
   */
  private static final long TRIAL_NANOS = Duration.ofSeconds(40).toNanos();

  private final ServerGroup servers;
  private final boolean limited;
  private final Runnable onChange;

  private Pending<JsonElement> request = Pending.none();
  private int watches;
  private long grantedAt;
  private long expiresAt;

  /**
   * Creates a budget. If {@code limited} is false, the servers have no connection limit and the
   * budget is fixed.
   */
  WatchBudget(ServerGroup servers, boolean limited, Runnable onChange) {
    this.servers = servers;
    this.limited = limited;
    this.onChange = onChange;
    this.expiresAt = servers.nanoTime();
  }

  int watches() {
    return watches;
  }

  /**
   * Returns whether the budget was raised too recently to tell if it fits within the connection
   * limit.
   */
  boolean isOnTrial() {
    return limited && servers.nanoTime() - grantedAt < TRIAL_NANOS;
  }

  /** Re-evaluates the budget if it has expired. */
  void refresh(ConsulAddress server) {
    if (servers.nanoTime() - expiresAt < 0 || request.isOpen()) {
      return;
    }
    if (servers.config().settings().maxWatches().isPresent() || !limited) {
      set(servers.config().settings().maxWatches().orElse(ConsulConfig.WATCHES_MAX));
      return;
    }
    ConsulRequest read =
        ConsulRequest.get(servers.requestDeadline(), "status", "peers")
            .with(ReadConsistency.STALE)
            .with(WireRequest.Reuse.PIPELINED);
    request = servers.sendTo(server, read).map(ConsulResponse::json);
    request.onResult(
        json -> {
          if (json instanceof JsonArray peers && peers.size() > 0) {
            set(isDirect(servers.route(server), peers) ? ConsulConfig.WATCHES_MAX : 0);
          }
        },
        e -> {
          // Consul itself never returns these errors for this endpoint, so we must be behind a
          // proxy.
          if (e.kind() == Kind.DENIED || e.kind() == Kind.NOT_FOUND) {
            set(0);
          }
        });
  }

  /**
   * Returns whether the server is reached without a proxy. This is assumed if its IP address
   * matches a Raft peer, or if it is a loopback address and no peer uses a loopback address.
   */
  static boolean isDirect(ConsulAddress server, JsonArray peers) {
    InetAddress ip = NetUtil.createInetAddressFromIpAddressString(server.destination());
    List<InetAddress> ips =
        JsonText.elements(peers)
            .filter(JsonElement::isJsonPrimitive)
            .map(peer -> peer.getAsString().replaceFirst(":\\d+$", ""))
            .map(NetUtil::createInetAddressFromIpAddressString)
            .filter(Objects::nonNull)
            .toList();
    return ip != null
        && (ips.contains(ip)
            || (ip.isLoopbackAddress() && ips.stream().noneMatch(InetAddress::isLoopbackAddress)));
  }

  /** Drops the budget to zero if a request failed because of the connection limit. */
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
    // Consul also returns 429 when its request rate limit is exceeded. Ignore that case, because
    // switching to polling would only send more requests.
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
