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
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which addresses to dial and when. An ordinary member maintains a single link to one of
 * its pool's gateways. A gateway maintains a link to every join address and every gateway it has
 * discovered. A {@link Standby} probes the gateways of unreachable datacenters.
 */
final class LinkDialer {
  private static final long BACKOFF_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  /**
   * The standby probe interval. It is long because every candidate in the pool may be probing at
   * once.
   */
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The retry interval for a join address that leads to the local pool. The address is retried
   * because its host name may resolve differently later.
   */
  private static final long OWN_POOL_NANOS = TimeUnit.SECONDS.toNanos(30);

  record Target(HostAndPort address, boolean inPool) {}

  private static final class Attempt {
    @Nullable Link link;
    @Nullable Hello response;

    long startedNanos;
    long backoffNanos;
  }

  private final EngineClock clock;
  private final LocalMember local;
  private final ProblemLog problems;
  private final RandomGenerator random;
  private final Routes routes;
  private final Standby standby;
  private final Function<Target, Link> connect;
  private final Map<Target, Attempt> attempts = new LinkedHashMap<>();

  LinkDialer(
      EngineClock clock,
      LocalMember local,
      ProblemLog problems,
      RandomGenerator random,
      Routes routes,
      Standby standby,
      Function<Target, Link> connect) {
    this.clock = clock;
    this.local = local;
    this.problems = problems;
    this.random = random;
    this.routes = routes;
    this.standby = standby;
    this.connect = connect;
  }

  /** Dials each missing link whose backoff has expired. */
  void dial() {
    List<Target> missing = local.isGateway() ? missingAtGateway() : missingAtMember();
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
          attempt.backoffNanos == 0 || clock.hasPassed(attempt.startedNanos, attempt.backoffNanos);
      if (due
          && attempt.link == null
          && (local.isGateway() || !target.inPool() || !isDialingInPool())) {
        long doubled =
            Math.min(BACKOFF_NANOS_MAX, 2 * attempt.backoffNanos + WanLimits.REVIEW_NANOS);
        long longest = local.isGateway() || target.inPool() ? doubled : PROBE_NANOS;
        attempt.backoffNanos = random.nextLong(longest / 2, longest);
        attempt.startedNanos = clock.now();
        attempt.link = connect.apply(target);
        clock.reviewSoon();
      }
    }
  }

  void resetBackoff() {
    attempts.values().forEach(attempt -> attempt.backoffNanos = 0);
  }

  private boolean isDialingInPool() {
    return attempts.entrySet().stream()
        .anyMatch(each -> each.getKey().inPool() && each.getValue().link != null);
  }

  /**
   * Returns the gateways that a member may dial, least recently tried first. The initial order is
   * hash-based to spread members across the gateways.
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
        : clock.since(attempt.startedNanos);
  }

  private List<Target> missingAtGateway() {
    return Stream.concat(unlinkedInPool(), remote(join -> !isJoined(join), each -> true)).toList();
  }

  /**
   * Returns the remote targets to dial: join addresses and known gateways that are not yet linked,
   * plus any gateways they have redirected us to.
   */
  private Stream<Target> remote(Predicate<HostAndPort> joinWanted, Predicate<Destination> wanted) {
    Stream<Target> joins =
        local.pool().joins().stream().filter(joinWanted).map(join -> new Target(join, false));
    if (local.config().joinOnly()) {
      return joins;
    }
    Stream<Target> known =
        routes.destinations().stream().filter(wanted).flatMap(each -> unlinked(each.gateways()));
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
    long localId = local.pool().localId();
    return local.pool().elected().stream()
        .filter(each -> each.gateway().id() != localId && !isLinked(each.gateway().id()))
        .sorted(Comparator.comparingLong(each -> StableHash.with(localId, each.gateway().id())))
        .map(each -> new Target(each.inPool(), true));
  }

  private boolean isJoin(Target target) {
    return !target.inPool() && local.pool().joins().contains(target.address());
  }

  private boolean isJoined(HostAndPort join) {
    Hello response = responseOf(join);
    if (response == null) {
      return false;
    }
    return (response.serving() || local.config().joinOnly())
        ? isLinked(response.id())
        : reaches(response.datacenter());
  }

  private boolean isLinked(long gateway) {
    return local.gatewayLinks().stream().anyMatch(link -> link.peer().id() == gateway);
  }

  private boolean reaches(String datacenter) {
    return local.gatewayLinks().stream()
        .anyMatch(link -> !link.inPool && link.peer().datacenter().equals(datacenter));
  }

  private @Nullable Hello responseOf(HostAndPort address) {
    Attempt attempt = attempts.get(new Target(address, false));
    return attempt == null ? null : attempt.response;
  }

  private boolean isOwn(Hello response) {
    return response.datacenter().equals(local.datacenter());
  }

  /**
   * Handles a hello from a peer that we dialed. If the peer is not a gateway, its pool's gateways
   * are dialed instead.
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
   * Called when an outbound link closes.
   *
   * @param failure the error, or null if the link was closed intentionally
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
    problems.report("could not link to " + what + target.address() + "; retrying: " + failure);
  }

  /**
   * Returns whether a failed dial is worth reporting. A discovered address may be behind a
   * firewall, which is a problem only if there is no other route.
   */
  private boolean isNeeded(Target target, Attempt attempt) {
    if (!local.isGateway() && !target.inPool()) {
      // Leave it to the gateways to report remote failures.
      return false;
    }
    if (isJoin(target)) {
      return attempt.response == null || !reaches(attempt.response.datacenter());
    }
    return target.inPool()
        || routes.destinations().stream()
            .filter(Destination::isReachable)
            .flatMap(each -> each.gateways().stream())
            .noneMatch(gateway -> gateway.address().equals(target.address()));
  }
}
