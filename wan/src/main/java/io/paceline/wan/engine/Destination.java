package io.paceline.wan.engine;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.OriginState;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Withdrawal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A configured remote datacenter, which may or may not be reachable. Also tracks which gossip pool
 * owns the datacenter's name (rule X7).
 */
final class Destination {
  /**
   * The minimum interval between log messages. Logging is throttled because a peer can make a route
   * flap at will.
   */
  private static final long LOG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final EngineClock clock;
  private final LocalMember local;
  private final String name;
  private final long listedNanos;

  /** The latest description of the pool, or null if no member has heard from the pool. */
  private @Nullable PoolInfo pool;

  /** The last chosen route, with the local member as its first hop. */
  private @Nullable Route route;

  /** The link used by the chosen route, or null while the datacenter is unreachable. */
  private @Nullable Link link;

  /** The time of the last contact with an unreachable datacenter. It is not persisted. */
  private OptionalLong lostNanos = OptionalLong.empty();

  private boolean loggedAsReachable;
  private long loggedNanos;

  Destination(EngineClock clock, LocalMember local, String name, @Nullable PoolInfo stored) {
    this.clock = clock;
    this.local = local;
    this.name = name;
    this.listedNanos = clock.now();
    this.loggedNanos = listedNanos - LOG_PAUSE_NANOS;
    this.pool = stored;
  }

  String name() {
    return name;
  }

  @Nullable Link link() {
    return link;
  }

  boolean isReachable() {
    return link != null;
  }

  void logReachability(WanOutbox out) {
    if (isReachable() != loggedAsReachable && clock.hasPassed(loggedNanos, LOG_PAUSE_NANOS)) {
      loggedAsReachable = isReachable();
      loggedNanos = clock.now();
      String state = isReachable() ? "reachable" : "unreachable; its instances are stale";
      out.info("datacenter " + name + " is " + state);
    }
  }

  Optional<PoolInfo> pool() {
    return Optional.ofNullable(pool);
  }

  List<Gateway> gateways() {
    return pool == null ? List.of() : pool.gateways();
  }

  /** Returns the chosen route, or empty while the datacenter is unreachable. */
  Optional<Route> route() {
    return Optional.ofNullable(isReachable() ? route : null);
  }

  long roundTripNanos() {
    return route == null ? 0 : route.roundTripNanos();
  }

  /**
   * Returns the time at which the datacenter became unreachable or, if unknown, the time it was
   * added to the datacenter list.
   */
  long missedSinceNanos() {
    return lostNanos.orElse(listedNanos);
  }

  long lagNanos() {
    return route()
        .map(live -> live.ageNanos() + live.roundTripNanos() / 2)
        .orElse(clock.since(missedSinceNanos()));
  }

  /** Returns the freshness of the route. */
  Freshness freshness() {
    if (route != null && isReachable()) {
      return route.state() != OriginState.STALE
          ? Freshness.CURRENT
          : Cause.UNAVAILABLE.stale(
              clock.now() - route.ageNanos(),
              "the gateways of datacenter " + name + " have a stale catalog");
    }
    String reason = "datacenter " + name + " is unreachable";
    return lostNanos.isEmpty() || local.policy().hasExpired(clock, lostNanos.getAsLong())
        ? Cause.UNAVAILABLE.unknown(reason + "; if it is gone, remove it from --wan-datacenters")
        : Cause.UNAVAILABLE.stale(lostNanos.getAsLong(), reason);
  }

  /**
   * Returns the route withdrawal to send to a peer that cannot reach this datacenter through the
   * local member.
   */
  Optional<Withdrawal> withdrawal() {
    OptionalLong ageNanos =
        route()
            .map(live -> OptionalLong.of(live.ageNanos()))
            .orElseGet(() -> lostNanos.stream().map(clock::since).findAny());
    return pool().map(known -> new Withdrawal(name, ageNanos, known));
  }

  /** Suppresses the "unreachable" log message that a local role change would cause. */
  void onRoleChanged() {
    loggedAsReachable = false;
  }

  void follow(Link best, Route chosen) {
    link = best;
    route = chosen;
    pool = chosen.pool();
  }

  void lose(long contactNanos) {
    link = null;
    lostNanos = OptionalLong.of(contactNanos);
  }

  /**
   * Adopts a peer's last known state of the datacenter if that state is clearly more recent than
   * ours. Returns whether the state was adopted.
   */
  boolean adopt(Withdrawal remembered) {
    OptionalLong contactNanos =
        remembered.ageNanos().stream().map(age -> clock.now() - age).findAny();
    boolean later =
        contactNanos.isPresent()
            && (lostNanos.isEmpty()
                || contactNanos.getAsLong() - lostNanos.getAsLong() > WanLimits.TIMEOUT_NANOS);
    if (pool != null && (!later || isReachable() || rejects(remembered.pool()))) {
      return false;
    }
    pool = remembered.pool();
    lostNanos = contactNanos;
    return true;
  }

  /**
   * Returns whether to reject a different pool's claim to this datacenter name. The current owner
   * keeps the name until it has been unreachable for the stale time. Only gateways reject claims;
   * other members defer to their gateway.
   */
  boolean rejects(PoolInfo claimant) {
    return local.isGateway()
        && pool != null
        && !claimant.isSamePool(pool)
        && (isReachable() || !local.policy().hasExpired(clock, missedSinceNanos()));
  }

  /**
   * Returns whether the claimant appears to be only a fragment of the known pool. Without this
   * check, a gateway restarted without seeds would cause all of its peers' services to be removed.
   */
  boolean isOnlyPart(PoolInfo claimant) {
    return claimant.alone() && pool != null && !pool.alone() && pool.members() > 1;
  }

  /**
   * Returns the gateways to remember after a new route is chosen. A gateway that is partitioned
   * from its pool, or is leaving it, must not erase the addresses of the other gateways.
   */
  List<Gateway> gatewaysAfter(Route next) {
    List<Gateway> listed = next.pool().gateways();
    return next.isCurrent() && !listed.isEmpty()
        ? listed
        : Stream.concat(listed.stream(), gateways().stream())
            .distinct()
            .limit(WanLimits.LISTED_GATEWAYS)
            .toList();
  }
}
