package io.paceline.gossip.wan.engine;

import io.paceline.gossip.wan.engine.WanMessage.Gateway;
import io.paceline.gossip.wan.engine.WanMessage.PoolInfo;
import io.paceline.gossip.wan.engine.WanMessage.Route;
import io.paceline.gossip.wan.limits.WanLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A remote datacenter, reachable or not, and the pool that has its name (ADR 73). */
final class Destination {
  private static final int RIVALS_MAX = 8;

  /** Longer than it takes to withdraw a route, so two pools that overlap by it are not one. */
  private static final long OVERLAP_NANOS = WanLimits.HOPS * WanLimits.TIMEOUT_NANOS;

  /** The last chosen route, with the local member as its first hop. */
  Route route;

  /** Null while it is unreachable. */
  @Nullable Link link;

  /** The last contact, while it is unreachable. */
  long lostNanos;

  private final WanState state;
  private final long addedNanos;

  /** When other pools first claimed the name, by their ids. */
  private final Map<Long, Long> rivals = new LinkedHashMap<>();

  Destination(WanState state, Route route) {
    this.state = state;
    this.route = route;
    this.addedNanos = state.nowNanos;
    this.lostNanos = state.nowNanos - route.ageNanos();
  }

  String name() {
    return route.datacenter();
  }

  boolean isReachable() {
    return link != null;
  }

  /** The route as peers get it. */
  Route announced() {
    return isReachable() ? route : withdrawn();
  }

  Route withdrawn() {
    return route.withdrawn(isReachable() ? route.ageNanos() : state.since(lostNanos));
  }

  /**
   * Whether another pool claims the name, and cannot have it. A pool that was rebuilt from nothing
   * gets it after the stale time. One that has run beside the owner never does.
   */
  boolean rejects(PoolInfo claimant) {
    if (claimant.isSamePool(route.pool())) {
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

  /** A gateway that was restarted without seeds would remove the services of all its peers. */
  boolean isOnlyPart(PoolInfo claimant) {
    return claimant.alone() && !route.pool().alone() && route.pool().members() > 1;
  }

  /** Takes what a peer remembers, if its contact is clearly the later one. */
  boolean onWithdrawn(Route remembered) {
    long contactNanos = state.nowNanos - remembered.ageNanos();
    boolean later = !isReachable() && contactNanos - lostNanos > WanLimits.TIMEOUT_NANOS;
    if (later) {
      route = remembered;
      lostNanos = contactNanos;
    }
    return later;
  }

  /**
   * A gateway that is cut off from its pool, or leaves it, must not erase the others' addresses.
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
