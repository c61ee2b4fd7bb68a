package io.paceline.consul.register;

import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.json.ConsulJson;
import io.paceline.consul.json.SessionJson;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import io.paceline.ratelimit.Backoff;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session behind this process's liveness. Renewals stay in the leader's memory and cost no raft
 * entry. Requests block; time is a parameter; not thread-safe.
 */
final class Session {
  private static final Logger log = LoggerFactory.getLogger(Session.class);
  private static final Duration RETRY_FIRST = Duration.ofSeconds(1);
  private static final Duration RETRY_LONGEST = Duration.ofSeconds(4);

  private final ServerGroup servers;
  private final OwnNode node;
  private final long ttlNanos;
  private final Cancellation cancellation;

  private final Backoff backoff = Backoff.withoutJitter(RETRY_FIRST, RETRY_LONGEST);
  private @Nullable String id;
  private long renewedAt;
  private long renewAt;

  Session(ServerGroup servers, OwnNode node, Duration ttl, Cancellation cancellation) {
    this.servers = servers;
    this.node = node;
    this.ttlNanos = ttl.toNanos();
    this.cancellation = cancellation;
  }

  boolean isHeld() {
    return id != null;
  }

  long renewAt() {
    return renewAt;
  }

  /** The time since the servers last confirmed the session. */
  long renewalAge(long nowNanos) {
    return nowNanos - renewedAt;
  }

  /**
   * Reuses the session of an earlier run, or creates one. With two sessions, the expiry of the old
   * one would turn the liveness check critical.
   */
  void open(long nowNanos) throws ConsulException {
    String found = find();
    id = found != null && renew(found) ? found : create();
    onRenewed(nowNanos);
  }

  /** Ends it, even that of an earlier run; used when it no longer keeps the liveness passing. */
  void destroy() throws ConsulException {
    String found = id != null ? id : find();
    id = null;
    if (found != null) {
      servers.call(put("{}", "session", "destroy", found), cancellation);
    }
  }

  void forget() {
    id = null;
  }

  private @Nullable String find() throws ConsulException {
    ConsulRequest request =
        ConsulRequest.get(servers.requestDeadline(), "session", "node", node.name())
            .with(ReadConsistency.CONSISTENT);
    for (SessionJson session : servers.call(request, cancellation).asList(SessionJson.class)) {
      if (session.name().equals(node.sessionName())) {
        return session.id();
      }
    }
    return null;
  }

  private String create() throws ConsulException {
    ConsulRequest create = put(ConsulJson.write(node.session()), "session", "create");
    String created = servers.call(create, cancellation).as(SessionJson.class).id();
    if (created.isEmpty()) {
      throw new ConsulException(Kind.BAD_RESPONSE, "the response has no session ID");
    }
    log.debug("session {} keeps node {} alive", created, node.name());
    return created;
  }

  /** Renews the session if due, and detects its invalidation. */
  void renewIfDue(long nowNanos) {
    String held = id;
    if (held == null || nowNanos - renewAt < 0) {
      return;
    }
    try {
      if (renew(held)) {
        onRenewed(nowNanos);
      } else {
        log.info("Consul has ended the session of node {}; creating a new one", node.name());
        id = null;
      }
    } catch (ConsulException e) {
      onFailure(nowNanos, e);
    }
  }

  private boolean renew(String held) throws ConsulException {
    try {
      servers.call(put("", "session", "renew", held), cancellation);
      return true;
    } catch (ConsulException e) {
      if (e.kind() == Kind.NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }

  private ConsulRequest put(String body, String... segments) {
    return ConsulRequest.put(servers.requestDeadline(), body, segments);
  }

  private void onRenewed(long nowNanos) {
    backoff.reset();
    renewedAt = nowNanos;
    long third = ttlNanos / 3;
    renewAt = nowNanos + third - third / 10 + servers.random().nextLong(third / 5 + 1);
  }

  /**
   * A session survives a server outage, because a new leader restarts its TTL. Renewal is retried,
   * quickly at first, until a server reports the session invalid.
   */
  private void onFailure(long nowNanos, ConsulException e) {
    log.debug("could not renew the session of node {}: {}", node.name(), e.getMessage());
    boolean patient = renewalAge(nowNanos) > ttlNanos;
    long retry = Math.min(backoff.nextNanos(), ttlNanos / 6);
    renewAt = nowNanos + (patient ? servers.random().nextLong(ttlNanos + 1) : retry);
  }
}
