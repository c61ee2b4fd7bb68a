package io.paceline.wan.engine;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.hash.StableHash;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.Hello;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which addresses to dial, and when. A member keeps one link, to a gateway of its pool. A
 * gateway keeps one to each join address and to each gateway that it has learned of. A {@link
 * Standby} probes the gateways of missing datacenters.
 */
final class LinkDialer {
  private static final long BACKOFF_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  /**
   * The interval of a standby's probes. It is long, because all candidates of a pool may be
   * probing.
   */
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The retry interval for a join address that leads to the local pool. Its name may resolve
   * differently later.
   */
  private static final long OWN_POOL_NANOS = TimeUnit.SECONDS.toNanos(30);

  record Target(HostAndPort address, boolean inPool) {}

  private static final class Attempt {
    @Nullable Link link;
    @Nullable Hello response;
    boolean refused;
    long startedNanos;
    long backoffNanos;
  }

  private final WanState state;
  private final Routes routes;
  private final Standby standby;
  private final Function<Target, Link> connect;
  private final Map<Target, Attempt> attempts = new LinkedHashMap<>();

  LinkDialer(WanState state, Routes routes, Standby standby, Function<Target, Link> connect) {
    this.state = state;
    this.routes = routes;
    this.standby = standby;
    this.connect = connect;
  }

  /** Dials the missing links whose backoff has ended. */
  void dial() {
    List<Target> missing = state.serving ? missingAtGateway() : missingAtMember();
    attempts
        .entrySet()
        .removeIf(
            each ->
                each.getValue().link == null
                    && !missing.contains(each.getKey())
                    && !isJoin(each.getKey()));
    for (Target target : missing) {
      Attempt attempt = attempts.computeIfAbsent(target, key -> new Attempt());
      boolean due =
          attempt.backoffNanos == 0 || state.since(attempt.startedNanos) >= attempt.backoffNanos;
      if (due
          && attempt.link == null
          && (state.serving || !target.inPool() || !isDiallingInPool())) {
        long doubled = Math.min(BACKOFF_NANOS_MAX, 2 * attempt.backoffNanos + WanLimits.TICK_NANOS);
        long longest = state.serving || target.inPool() ? doubled : PROBE_NANOS;
        attempt.backoffNanos = state.random.nextLong(longest / 2, longest);
        attempt.startedNanos = state.nowNanos;
        attempt.link = connect.apply(target);
      }
    }
  }

  void resetBackoff() {
    attempts.values().forEach(attempt -> attempt.backoffNanos = 0);
  }

  private boolean isDiallingInPool() {
    return attempts.entrySet().stream()
        .anyMatch(each -> each.getKey().inPool() && each.getValue().link != null);
  }

  /**
   * Returns the gateways that a member may dial, the least recently tried first. Initially, a hash
   * spreads the members over the gateways.
   */
  private List<Target> missingAtMember() {
    Stream<Target> gateways =
        unlinkedInPool().sorted(Comparator.comparingLong(this::sinceAttempt).reversed());
    return Stream.concat(gateways, standby.isProbing() ? probes() : Stream.empty()).toList();
  }

  private Stream<Target> probes() {
    return remote(
        join -> {
          Hello response = responseOf(join);
          return response == null || standby.isMissing(response.datacenter());
        },
        each -> standby.isMissing(each.name()));
  }

  private long sinceAttempt(Target target) {
    Attempt attempt = attempts.get(target);
    return attempt == null || attempt.backoffNanos == 0
        ? Long.MAX_VALUE
        : state.since(attempt.startedNanos);
  }

  private List<Target> missingAtGateway() {
    return Stream.concat(unlinkedInPool(), remote(join -> !isJoined(join), each -> true)).toList();
  }

  /**
   * Returns the join addresses and known gateways that have no link, and the gateways that they
   * have referred to.
   */
  private Stream<Target> remote(Predicate<HostAndPort> joinWanted, Predicate<Destination> wanted) {
    Stream<Target> joins =
        state.pool.joins().stream().filter(joinWanted).map(join -> new Target(join, false));
    if (state.config.joinOnly()) {
      return joins;
    }
    Stream<Target> known =
        routes.linked().stream()
            .filter(wanted)
            .flatMap(each -> unlinked(each.route.pool().gateways()));
    return Stream.concat(joins, known)
        .flatMap(target -> Stream.concat(Stream.of(target), referredBy(target)));
  }

  private Stream<Target> referredBy(Target target) {
    Hello response = responseOf(target.address());
    return response == null || response.serving() || isOwn(response)
        ? Stream.empty()
        : unlinked(response.gateways());
  }

  private Stream<Target> unlinked(List<Gateway> gateways) {
    return gateways.stream()
        .filter(gateway -> !isLinked(gateway.id()))
        .map(gateway -> new Target(gateway.address(), false));
  }

  private Stream<Target> unlinkedInPool() {
    long local = state.pool.localId();
    return state.pool.elected().stream()
        .filter(each -> each.gateway().id() != local && !isLinked(each.gateway().id()))
        .sorted(Comparator.comparingLong(each -> StableHash.with(local, each.gateway().id())))
        .map(each -> new Target(each.inPool(), true));
  }

  private boolean isJoin(Target target) {
    return !target.inPool() && state.pool.joinsWithLeft().contains(target.address());
  }

  private boolean isJoined(HostAndPort join) {
    Hello response = responseOf(join);
    if (response == null) {
      return false;
    }
    return (response.serving() || state.config.joinOnly())
        ? isLinked(response.id())
        : reaches(response.datacenter());
  }

  private boolean isLinked(long gateway) {
    return state.gatewayLinks.stream().anyMatch(link -> link.peer().id() == gateway);
  }

  private boolean reaches(String datacenter) {
    return state.gatewayLinks.stream()
        .anyMatch(link -> !link.inPool && link.peer().datacenter().equals(datacenter));
  }

  /**
   * Returns where the pool's join addresses lead. A response takes precedence over what is
   * remembered.
   */
  Map<HostAndPort, String> joinTargets(Map<HostAndPort, String> remembered) {
    Map<HostAndPort, String> targets = new LinkedHashMap<>();
    for (HostAndPort join : state.pool.joinsWithLeft()) {
      Hello response = responseOf(join);
      String target = response == null ? remembered.get(join) : response.datacenter();
      if (target != null) {
        targets.put(join, target);
      }
    }
    return targets;
  }

  /** See {@link WanMessage.LinkConfig#joined}. */
  List<String> joined() {
    List<String> names =
        state.pool.joinsWithLeft().stream()
            .map(join -> state.joinTargets.getOrDefault(join, JoinGraph.UNRESOLVED))
            .filter(name -> !name.equals(state.pool.datacenter()))
            .distinct()
            .toList();
    return names.size() <= WanLimits.DATACENTERS ? names : List.of(JoinGraph.UNRESOLVED);
  }

  private @Nullable Hello responseOf(HostAndPort address) {
    Attempt attempt = attempts.get(new Target(address, false));
    return attempt == null ? null : attempt.response;
  }

  /**
   * Returns whether any join address may lead to another datacenter, because it is neither the
   * pool's own nor refused.
   */
  boolean expectsLink() {
    return state.pool.joins().stream()
        .map(join -> attempts.get(new Target(join, false)))
        .anyMatch(attempt -> attempt == null || !(attempt.refused || isOwn(attempt.response)));
  }

  private boolean isOwn(@Nullable Hello response) {
    return response != null && response.datacenter().equals(state.pool.datacenter());
  }

  /** Records that one side has refused a link. */
  void onRefused(Link link) {
    attempts.values().forEach(attempt -> attempt.refused |= link.equals(attempt.link));
  }

  /**
   * Handles the hello of a dialed peer. If the peer is not a gateway, its gateways are dialed
   * instead.
   */
  void onHello(Link link, Hello hello) {
    boolean own = isOwn(hello);
    for (Attempt attempt : attempts.values()) {
      if (link.equals(attempt.link) && !link.inPool) {
        attempt.response = hello;
        attempt.backoffNanos = own ? OWN_POOL_NANOS : attempt.backoffNanos;
      }
    }
  }

  /**
   * Handles the end of a dialed link.
   *
   * @param failure the error, or null if the link was closed on purpose
   */
  void onClosed(Link link, @Nullable String failure) {
    attempts.forEach(
        (target, attempt) -> {
          if (link.equals(attempt.link)) {
            attempt.link = null;
            if (failure != null && !link.isOpen() && isNeeded(target, attempt)) {
              report(target, failure);
            }
          }
        });
  }

  private void report(Target target, String failure) {
    String what = target.inPool() ? "local gateway " : "WAN address ";
    state.problem("could not link to " + what + target.address() + "; retrying: " + failure);
  }

  /**
   * Returns whether a failed dial matters. A learned address may be behind a firewall, which is a
   * problem only if there is no other route.
   */
  private boolean isNeeded(Target target, Attempt attempt) {
    if (!state.serving && !target.inPool()) {
      return false; // the gateways report it
    }
    if (isJoin(target)) {
      return attempt.response == null || !reaches(attempt.response.datacenter());
    }
    return target.inPool()
        || routes.destinations().values().stream()
            .filter(Destination::isReachable)
            .flatMap(each -> each.route.pool().gateways().stream())
            .noneMatch(gateway -> gateway.address().equals(target.address()));
  }
}
