package io.paceline.wan.engine;

import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.Route;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides when an unelected candidate should act as an extra gateway (rule X2). The candidate does
 * so as long as it can reach a datacenter that the elected gateways cannot. It tests reachability
 * by exchanging hellos.
 */
final class Standby {
  /**
   * How long a datacenter must be unreachable before candidates probe it. This allows time for a
   * failed gateway to be replaced.
   */
  private static final long MISSED_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * How long a standby waits between first reaching a datacenter and becoming a gateway. This gives
   * the elected gateways time to reconnect after a partition heals.
   */
  private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(8);

  private static final long CONTACT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
  private static final long UNNEEDED_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final EngineClock clock;
  private final LocalMember local;
  private final Routes routes;

  /** When a probe first reached each missing datacenter. Old entries expire. */
  private final Map<String, Long> contactNanos = new TreeMap<>();

  private OptionalLong eligibleSinceNanos = OptionalLong.empty();
  private long neededNanos;
  private boolean active;

  Standby(EngineClock clock, LocalMember local, Routes routes) {
    this.clock = clock;
    this.local = local;
    this.routes = routes;
  }

  /** Returns whether the local member should act as an extra gateway. */
  boolean isActive() {
    return active;
  }

  /** Returns whether the local member should probe unreachable datacenters. */
  boolean isProbing() {
    return !active
        && isEligible()
        && eligibleSinceNanos.stream().anyMatch(since -> clock.hasPassed(since, MISSED_NANOS));
  }

  /** Returns whether the datacenter is configured but has been unreachable for some time. */
  boolean isMissing(String datacenter) {
    return routes
        .destination(datacenter)
        .filter(
            each -> !each.isReachable() && clock.hasPassed(each.missedSinceNanos(), MISSED_NANOS))
        .isPresent();
  }

  /**
   * Records a hello from a gateway candidate in a remote datacenter. Not called for refused peers.
   */
  void onHello(Hello hello) {
    boolean warmingUp = !hello.serving() && hello.isElected();
    if (isProbing()
        && !warmingUp
        && isMissing(hello.datacenter())
        && routes.isUsable(hello.self())) {
      long firstNanos = contactNanos.computeIfAbsent(hello.datacenter(), name -> clock.now());
      active = clock.since(firstNanos) >= CONFIRM_NANOS;
      neededNanos = clock.now();
    }
  }

  void review() {
    contactNanos
        .entrySet()
        .removeIf(
            each -> !isMissing(each.getKey()) || clock.since(each.getValue()) > CONTACT_NANOS_MAX);
    eligibleSinceNanos =
        isEligible()
            ? OptionalLong.of(eligibleSinceNanos.orElse(clock.now()))
            : OptionalLong.empty();
    if (active && routes.destinations().stream().anyMatch(this::dependsOnThisGateway)) {
      neededNanos = clock.now();
    }
    active = active && isEligible() && !clock.hasPassed(neededNanos, UNNEEDED_NANOS);
  }

  private boolean isEligible() {
    return local.role() != LocalMember.Role.MEMBER && local.pool().isStandby();
  }

  private boolean dependsOnThisGateway(Destination destination) {
    Link chosen = destination.link();
    return chosen != null
        && !chosen.inPool
        && local.gatewayLinks().stream()
            .filter(link -> link.inPool)
            .map(link -> link.received.get(destination.name()))
            .noneMatch(
                route -> route != null && routes.isUsable(route) && outranksThisGateway(route));
  }

  /**
   * Returns whether the route's gateway takes precedence over this member, either because it is
   * elected or because it is a standby with a lower ID.
   */
  private boolean outranksThisGateway(Route route) {
    return route.path().stream()
        .filter(hop -> hop.datacenter().equals(local.datacenter()))
        .map(Hop::id)
        .allMatch(id -> local.pool().isElected(id) || id < local.pool().localId());
  }
}
