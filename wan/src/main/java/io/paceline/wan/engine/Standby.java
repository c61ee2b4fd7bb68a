package io.paceline.wan.engine;

import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.Route;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a candidate that is not elected serves as a further gateway (rule X2): while it can
 * reach a datacenter that the elected ones cannot. It finds that out by exchanging hellos.
 */
final class Standby {
  /**
   * How long a datacenter must be missing before candidates probe it. A failed gateway is replaced
   * within this time.
   */
  private static final long MISSED_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * How long after its first contact a standby waits before it serves. After a partition heals, the
   * elected gateways link again within this time.
   */
  private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(8);

  private static final long CONTACT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
  private static final long UNNEEDED_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final WanState state;
  private final Routes routes;

  /** The first recent contact with each missing datacenter. */
  private final Map<String, Long> contactNanos = new TreeMap<>();

  private long ineligibleNanos;
  private long neededNanos;
  private boolean active;

  Standby(WanState state, Routes routes) {
    this.state = state;
    this.routes = routes;
    this.ineligibleNanos = state.nowNanos;
  }

  /** Returns whether the local member should serve. */
  boolean isActive() {
    return active;
  }

  /** Returns whether the local member tries to reach the missing datacenters. */
  boolean isProbing() {
    return !active && isEligible() && state.since(ineligibleNanos) >= MISSED_NANOS;
  }

  /** Returns whether the pool should have a route to a datacenter, and has had none for a while. */
  boolean isMissing(String datacenter) {
    Destination known = routes.destinations().get(datacenter);
    return !datacenter.equals(state.pool.datacenter())
        && (known == null
            || (!known.isReachable() && state.since(known.lostNanos) >= MISSED_NANOS));
  }

  /** Records the hello of a candidate of another datacenter that is not refused. */
  void onHello(Hello hello) {
    boolean warmingUp = !hello.serving() && hello.isElected();
    if (isProbing()
        && !warmingUp
        && isMissing(hello.datacenter())
        && routes.isUsable(hello.self())
        && (contactNanos.size() < WanLimits.DATACENTERS
            || contactNanos.containsKey(hello.datacenter()))) {
      long firstNanos = contactNanos.computeIfAbsent(hello.datacenter(), name -> state.nowNanos);
      active = state.since(firstNanos) >= CONFIRM_NANOS;
      neededNanos = state.nowNanos;
    }
  }

  void onTick() {
    contactNanos
        .entrySet()
        .removeIf(
            each -> !isMissing(each.getKey()) || state.since(each.getValue()) > CONTACT_NANOS_MAX);
    if (!isEligible()) {
      ineligibleNanos = state.nowNanos;
    }
    if (active && routes.linked().stream().anyMatch(this::dependsOnThisGateway)) {
      neededNanos = state.nowNanos;
    }
    active &= isEligible() && state.since(neededNanos) < UNNEEDED_NANOS;
  }

  private boolean isEligible() {
    return state.ready && state.pool.isStandby();
  }

  private boolean dependsOnThisGateway(Destination destination) {
    return destination.link != null
        && !destination.link.inPool
        && state.gatewayLinks.stream()
            .filter(link -> link.inPool)
            .map(link -> link.received.get(destination.name()))
            .noneMatch(route -> route != null && outranksThisGateway(route));
  }

  /**
   * Returns whether the route's gateway takes precedence over the local one. An elected gateway
   * does, and so does a standby with a lower ID.
   */
  private boolean outranksThisGateway(Route route) {
    return route.path().stream()
        .filter(hop -> hop.datacenter().equals(state.pool.datacenter()))
        .map(Hop::id)
        .allMatch(id -> state.pool.isElected(id) || id < state.pool.localId());
  }
}
