package io.paceline.wan.engine;

import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import io.paceline.wan.engine.WanMessage.Route;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A remote datacenter, reachable or not, and the gossip pool that owns its name (rule X7). */
final class Destination {
  private static final int RIVALS_MAX = 8;

  /**
   * How long two pools must coexist to count as different. It exceeds the time to withdraw a route.
   */
  private static final long OVERLAP_NANOS = WanLimits.HOPS * WanLimits.TIMEOUT_NANOS;

  /** The remaining routes to a datacenter that has left are tried within this time. */
  private static final long LAST_ROUTES_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The last chosen route, with the local member as its first hop. */
  Route route;

  /** The link of the chosen route, or null while the datacenter is unreachable. */
  @Nullable Link link;

  /** The time of the last contact. It is valid while the datacenter is unreachable. */
  long lostNanos;

  /**
   * Whether the datacenter is unreachable, and the configuration no longer links it to the local
   * one.
   */
  boolean separated;

  private final WanState state;
  private final long addedNanos;

  /** Whether the datacenter was first learned from a live route, as opposed to a withdrawn one. */
  private final boolean wasNew;

  /** When the datacenter was last reported to have ended for all others. */
  private @Nullable Long endedNanos;

  /** The time since which one side has refused the other. */
  private @Nullable Long unlinkedNanos;

  /** When other pools first claimed the name, by their ids. */
  private final Map<Long, Long> rivals = new LinkedHashMap<>();

  Destination(WanState state, Route route) {
    this.state = state;
    this.route = route;
    this.addedNanos = state.nowNanos;
    this.wasNew = !route.isWithdrawn();
    this.endedNanos =
        route.ended() && !route.separated() ? state.nowNanos - route.ageNanos() : null;
    this.separated = route.separated();
    this.lostNanos = state.nowNanos - route.ageNanos();
  }

  String name() {
    return route.datacenter();
  }

  boolean isReachable() {
    return link != null;
  }

  /**
   * Returns whether the datacenter has left or was unlinked (rule X8). It stays in the table, so
   * that a peer that has missed this still learns of it, and cannot bring the datacenter back.
   */
  boolean hasEnded() {
    return separated || hasTombstone();
  }

  /** Returns whether the datacenter has ended for all others. Any later contact overrides this. */
  boolean hasTombstone() {
    return !isReachable() && endedNanos != null && lostNanos - endedNanos < WanLimits.TIMEOUT_NANOS;
  }

  /** Returns whether the datacenter has ended only for the local one. */
  boolean isSeparated() {
    return separated && !hasTombstone();
  }

  /**
   * Returns the datacenters that this datacenter's join addresses lead to. Once it has left or was
   * unlinked, addresses that never responded are omitted.
   */
  List<String> joined() {
    return route.pool().links().joined().stream()
        .filter(name -> !hasEnded() || !name.equals(JoinGraph.UNRESOLVED))
        .toList();
  }

  void noteUnlinked(boolean unlinked) {
    if (unlinked != (unlinkedNanos != null)) {
      unlinkedNanos = unlinked ? Long.valueOf(state.nowNanos) : null;
    }
  }

  /**
   * Returns whether the datacenter was unlinked recently. Only then is a lost route attributed to
   * the unlink. A later loss is an outage for the datacenters that are still linked to it.
   */
  boolean isJustUnlinked() {
    return unlinkedNanos != null && state.since(unlinkedNanos) < 2 * WanLimits.TIMEOUT_NANOS;
  }

  void end(boolean onlyHere) {
    if (onlyHere) {
      separated = true;
    } else {
      endedNanos = state.nowNanos;
    }
  }

  /**
   * Adopts the configuration that a peer remembers if it is newer, and returns whether it did.
   * While the datacenter is reachable, only its own route counts.
   */
  boolean adoptNewerConfig(PoolInfo remembered) {
    boolean newer =
        !isReachable()
            && remembered.isSamePool(route.pool())
            && !isOnlyPart(remembered)
            && remembered.links().version() > route.pool().links().version();
    if (newer) {
      route = route.with(route.pool().with(remembered.links()));
    }
    return newer;
  }

  /**
   * Returns whether the datacenter is gone, and its pool has since appeared under the other's name.
   */
  boolean isRenamedTo(Destination other) {
    return !isReachable()
        && other.isReachable()
        && other.wasNew
        && lostNanos - other.addedNanos < WanLimits.TIMEOUT_NANOS
        && route.pool().isSamePool(other.route.pool());
  }

  /** Switches to the best route. {@code best} is null if there is none. */
  void follow(@Nullable Link best, Route chosen, long contactNanos) {
    if (best != null
        && endedNanos != null
        && hasTombstone()
        && state.since(endedNanos) > LAST_ROUTES_NANOS) {
      endedNanos = null;
    }
    separated &= best == null;
    link = best;
    route = chosen;
    lostNanos = contactNanos;
  }

  /** Returns the route as it is announced to peers. */
  Route announced() {
    return isReachable() ? route : withdrawn();
  }

  Route withdrawn() {
    if (endedNanos != null && hasTombstone()) {
      return route.withdrawn(state.since(endedNanos), true);
    }
    Route lost = route.withdrawn(isReachable() ? route.ageNanos() : state.since(lostNanos), false);
    return separated ? lost.asSeparation() : lost;
  }

  /**
   * Returns whether another pool claims this datacenter's name and must be rejected. A pool that
   * was rebuilt from scratch gets the name after the stale time. A pool that has run at the same
   * time as the owner never does.
   */
  boolean rejects(PoolInfo claimant) {
    if (hasEnded() || claimant.isSamePool(route.pool())) {
      return false;
    }
    if (rivals.size() >= RIVALS_MAX && !rivals.containsKey(claimant.id())) {
      rivals.remove(rivals.keySet().iterator().next());
    }
    long claimedNanos = rivals.computeIfAbsent(claimant.id(), id -> state.nowNanos);
    return isReachable()
        || lostNanos - claimedNanos > OVERLAP_NANOS
        || !state.policy.expires(Math.min(state.since(lostNanos), state.since(addedNanos)));
  }

  /**
   * Returns whether the claimant seems to be only a part of the known pool. A gateway that was
   * restarted without seeds would otherwise remove the services of all its peers.
   */
  boolean isOnlyPart(PoolInfo claimant) {
    return claimant.alone() && !hasEnded() && !route.pool().alone() && route.pool().members() > 1;
  }

  /**
   * Adopts the withdrawal that a peer remembers, if it is clearly more recent, and returns whether
   * peers must be told. The data directory stores no times, so a restored route has the greatest
   * age.
   */
  boolean onWithdrawn(Route remembered) {
    long atNanos = state.nowNanos - remembered.ageNanos();
    if (remembered.ended()) {
      return onTombstone(atNanos);
    }
    boolean isDated = remembered.ageNanos() < WanLimits.AGE_NANOS;
    boolean later = !isReachable() && isDated && atNanos - lostNanos > WanLimits.TIMEOUT_NANOS;
    if (later) {
      lostNanos = atNanos;
      PoolInfo known = route.pool();
      route = remembered;
      adoptNewerConfig(known);
    }
    return later;
  }

  private boolean onTombstone(long atNanos) {
    boolean hadTombstone = hasTombstone();
    boolean later = endedNanos == null || atNanos - endedNanos > 0;
    endedNanos = later ? Long.valueOf(atNanos) : endedNanos;
    return later && !hadTombstone;
  }

  /**
   * Returns the gateways to remember after a new route. A gateway that is cut off from its pool, or
   * is leaving it, must not erase the addresses of the others.
   */
  List<Gateway> gatewaysAfter(Route next) {
    List<Gateway> gateways = next.pool().gateways();
    return next.isStale() || gateways.isEmpty()
        ? Stream.concat(gateways.stream(), route.pool().gateways().stream())
            .distinct()
            .limit(WanLimits.LISTED_GATEWAYS)
            .toList()
        : gateways;
  }
}
