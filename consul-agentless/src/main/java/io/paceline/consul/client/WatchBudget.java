package io.paceline.consul.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import io.netty.util.NetUtil;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many blocking queries on the catalog this process may hold (ADR 125). Each takes a
 * connection, and a server limits the connections from one IP address (Consul: {@code
 * http_max_conns_per_client}), which other processes may share.
 *
 * <p>A process that connects to an address other than a Raft peer's is behind a proxy. It assumes
 * that all registered Paceline processes are, and takes an equal share of half the limit. Sharing
 * an address in any other way, such as NAT, shows only when a server refuses a connection. The
 * process then gives up its whole budget, so that registrations and other clients get through.
 *
 * <p>This class belongs to the driver's thread.
 */
final class WatchBudget {
  private static final Logger log = LoggerFactory.getLogger(WatchBudget.class);

  /** The connections outside the budget: for short requests, for sessions and for the index. */
  static final int OTHER_CONNECTIONS = 3;

  /** How long a share is valid. Nothing tells a process that others have started. */
  private static final Duration SHARE_VALID = Duration.ofSeconds(15);

  /** How long an empty share is valid, which further processes cannot reduce. */
  private static final Duration EMPTY_SHARE_VALID = Duration.ofMinutes(10);

  /** How long a refusal is remembered. Trying again may exhaust the limit for all clients. */
  private static final Duration REFUSAL_VALID = Duration.ofHours(1);

  private record Estimate(int watches, Duration valid) {
    static final Estimate UNSHARED = new Estimate(WatchScheduler.HELD_MAX, Duration.ofHours(1));
  }

  private final ServerGroup servers;
  private final Runnable onChange;

  private Pending<Estimate> request = Pending.of(Estimate.UNSHARED);
  private @Nullable Estimate estimate;
  private long expiresAt;

  WatchBudget(ServerGroup servers, Runnable onChange) {
    this.servers = servers;
    this.onChange = onChange;
  }

  int watches() {
    if (servers.kind() == ServerKind.AGENT) {
      return WatchScheduler.HELD_MAX;
    }
    return estimate == null ? 0 : estimate.watches();
  }

  /** Returns whether the budget may soon shrink, because further processes start. */
  boolean isProvisional() {
    return estimate != null && estimate.valid().equals(SHARE_VALID);
  }

  /** Estimates the budget again if it has expired. */
  void refresh(ConsulAddress server) {
    boolean valid = estimate != null && servers.nanoTime() - expiresAt < 0;
    if (servers.kind() == ServerKind.CONSUL && !valid && !request.isOpen()) {
      request = list(server, get("status", "peers")).then(peers -> estimate(server, peers));
      request.onResult(
          this::set,
          e ->
              set(
                  new Estimate(
                      estimate == null ? WatchScheduler.HELD_MAX : watches(), SHARE_VALID)));
    }
  }

  private Pending<Estimate> estimate(ConsulAddress server, JsonArray peers) {
    byte[] ip = NetUtil.createByteArrayFromIpAddressString(servers.route(server).destination());
    if (peers.asList().stream()
        .filter(JsonElement::isJsonPrimitive)
        .anyMatch(peer -> Arrays.equals(ip, ipOf(peer)))) {
      return Pending.of(Estimate.UNSHARED);
    }
    long limit = (long) servers.config().maxConnsPerClient() * Math.max(1, peers.size());
    return list(server, get("catalog", "nodes").with("node-meta", "agentless:paceline"))
        .map(nodes -> share(limit / Math.max(1, nodes.size())));
  }

  private static byte @Nullable [] ipOf(JsonElement peer) {
    return NetUtil.createByteArrayFromIpAddressString(
        peer.getAsString().replaceFirst(":\\d+$", ""));
  }

  private static Estimate share(long connectionsEach) {
    if (connectionsEach < OTHER_CONNECTIONS) { // so many could not run if they shared the limit
      return Estimate.UNSHARED;
    }
    int watches = (int) Math.min(connectionsEach / 2 - OTHER_CONNECTIONS, WatchScheduler.HELD_MAX);
    return watches > 0 ? new Estimate(watches, SHARE_VALID) : new Estimate(0, EMPTY_SHARE_VALID);
  }

  private ConsulRequest get(String... path) {
    return ConsulRequest.get(servers.requestDeadline(), path)
        .with(ReadConsistency.STALE)
        .with(WireRequest.Reuse.PIPELINED);
  }

  private Pending<JsonArray> list(ConsulAddress server, ConsulRequest read) {
    return servers
        .sendTo(server, read)
        .map(response -> response.json() instanceof JsonArray all ? all : new JsonArray());
  }

  /** Gives up the budget if a request has failed because of the connection limit. */
  void onFailure(ConsulException e) {
    if (servers.kind() == ServerKind.CONSUL && isOverLimit(e)) {
      if (watches() > 0) {
        log.warn(
            "Consul accepts no more connections from this address; polling instead of watching for about an hour. To avoid that, raise limits.http_max_conns_per_client on the servers: {}",
            e.getMessage());
      }
      request.cancel();
      set(new Estimate(0, REFUSAL_VALID));
    }
  }

  private static boolean isOverLimit(ConsulException e) {
    // Consul also responds with 429 to too many requests, and polling would add to those.
    return e.kind() == Kind.RATE_LIMITED
        ? !String.valueOf(e.getMessage()).contains("rate limit exceeded")
        : e.getCause() instanceof Exchange.NotSentException notSent
            && notSent.getCause() instanceof Dialer.HandshakeClosedException;
  }

  private void set(Estimate next) {
    long nanos = next.valid().toNanos();
    estimate = next;
    expiresAt = servers.nanoTime() + servers.random().nextLong(nanos * 3 / 4, nanos * 5 / 4);
    onChange.run();
  }
}
