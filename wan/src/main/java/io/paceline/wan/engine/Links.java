package io.paceline.wan.engine;

import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.Refusal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes links. Handles the {@link Hello} exchange, name conflicts, duplicate links and
 * timeouts.
 */
final class Links {
  private static final int REASON_CHARS_MAX = 400;

  private final EngineClock clock;
  private final LocalMember local;
  private final ProblemLog problems;
  private final RandomGenerator random;
  private final WanOutbox out;
  private final Routes routes;
  private final Topics topics;
  private final Standby standby;
  private final Runnable onTopologyChanged;
  private final LinkDialer dialer;
  private final Map<WanStream, Link> links = new LinkedHashMap<>();
  private final Set<Link> gatewayLinks = new LinkedHashSet<>();
  private final Set<Link> memberLinks = new LinkedHashSet<>();

  Links(
      EngineClock clock,
      LocalMember local,
      ProblemLog problems,
      RandomGenerator random,
      WanOutbox out,
      Routes routes,
      Topics topics,
      Standby standby,
      Runnable onTopologyChanged) {
    this.clock = clock;
    this.local = local;
    this.problems = problems;
    this.random = random;
    this.out = out;
    this.routes = routes;
    this.topics = topics;
    this.standby = standby;
    this.onTopologyChanged = onTopologyChanged;
    this.dialer = new LinkDialer(clock, local, problems, random, routes, standby, this::connect);
  }

  /** See {@link LocalMember#gatewayLinks}. */
  Set<Link> toGateways() {
    return Collections.unmodifiableSet(gatewayLinks);
  }

  /** Returns the number of members that import through this gateway. */
  int memberCount() {
    return memberLinks.size();
  }

  Stream<Link> allOpen() {
    return Stream.concat(gatewayLinks.stream(), memberLinks.stream());
  }

  Optional<Link> of(WanStream stream) {
    return Optional.ofNullable(links.get(stream));
  }

  // Opening.

  /** Resets all dial backoffs. Called when the member's role changes. */
  void dialAgain() {
    dialer.resetBackoff();
  }

  void dial() {
    dialer.dial();
  }

  private Link connect(LinkDialer.Target target) {
    Link link =
        new Link(clock, out.connect(target.address(), target.inPool()), target.inPool(), true);
    links.put(link.stream, link);
    link.nonce = random.nextLong();
    greet(link);
    return link;
  }

  void accept(WanStream stream, boolean inPool) {
    links.put(stream, new Link(clock, stream, inPool, false));
  }

  private void greet(Link link) {
    link.send(
        new Hello(
            local.pool().localName(),
            link.nonce,
            local.isGateway(),
            routes.local(),
            local.policy()));
  }

  void onHello(Link link, Hello hello) {
    String name = WanConfig.certificateName(hello.datacenter());

    if (!link.inPool && local.config().verifyNames() && !link.stream.isCertifiedAs(name)) {
      refuse(link, hello, "the certificate of " + hello.name() + " lacks the DNS name " + name);
    } else if (!link.inPool && local.isGateway() && isConflict(hello.self().origin())) {
      refuseConflict(link, hello);
    } else if (isUnlisted(link, hello)) {
      refuseUnlisted(link, hello);
    } else if (!link.inPool && hello.serving() && routes.isConflict(hello.self())) {
      refuse(link, hello, Routes.conflict(hello.datacenter()));
    } else {
      open(link, hello);
    }
  }

  private void open(Link link, Hello hello) {
    if (link.dialed) {
      dialer.onHello(link, hello);
    } else {
      link.nonce = hello.nonce();
      greet(link);
    }
    if (!isWanted(link, hello)) {
      if (!link.inPool) {
        standby.onHello(hello);
      }
      boolean deadEnd = local.config().joinOnly() && !link.inPool && !hello.isElected();
      close(
          link,
          deadEnd ? "it is not a gateway, and this node dials only its join addresses" : null);
    } else if (hello.serving()) {
      openToGateway(link, hello);
    } else {
      link.open(hello);
      memberLinks.add(link);
    }
  }

  /** Returns whether to keep this link. Both ends reach the same decision. */
  private boolean isWanted(Link link, Hello hello) {
    boolean sameDatacenter = hello.datacenter().equals(local.datacenter());
    if (link.inPool) {
      return sameDatacenter && (link.dialed ? hello.serving() : local.isGateway());
    }
    return !sameDatacenter && local.isGateway() && hello.serving();
  }

  private void openToGateway(Link link, Hello hello) {
    Link duplicate =
        gatewayLinks.stream()
            .filter(other -> other.peer().id() == hello.id())
            .findFirst()
            .orElse(null);
    if (duplicate != null && duplicate.nonce <= link.nonce) {
      close(link, null);
    } else if (gatewayLinks.size() >= WanLimits.GATEWAY_LINKS) {
      refuse(link, hello, "the gateway is at its limit of " + WanLimits.GATEWAY_LINKS + " links");
    } else {
      link.open(hello);
      gatewayLinks.add(link);
      if (duplicate != null) {
        // Carry over the old link's routes so that their datacenters stay reachable.
        link.received.putAll(duplicate.received);
        close(duplicate, null);
      }
      if (!local.isGateway()) {
        routes.remind(link);
      }
      onTopologyChanged.run();
    }
  }

  // Closing.

  /** Returns whether a gateway from another pool claims the local datacenter's name. */
  boolean isConflict(Hop gateway) {
    return gateway.datacenter().equals(local.datacenter()) && !local.pool().contains(gateway.id());
  }

  void refuseConflict(Link link, Hello peer) {
    refuse(
        link,
        peer,
        Routes.conflict(local.datacenter())
            + (local.poolInfo().alone()
                ? " (" + local.pool().localName() + " has not found its peers yet)"
                : ""));
  }

  private boolean isUnlisted(Link link, Hello peer) {
    return !link.inPool
        && !peer.datacenter().equals(local.datacenter())
        && !local.pool().lists(peer.datacenter());
  }

  private void refuseUnlisted(Link link, Hello peer) {
    String reason =
        "datacenter %s does not list %s in --wan-datacenters"
            .formatted(local.datacenter(), peer.datacenter());
    if (link.dialed && !link.isOpen()) {
      refuse(link, peer, reason);
      // Refuse without reporting a problem, because a datacenter that was removed on purpose may
      // keep
      // dialing.
    } else {
      link.send(new Refusal(reason));
      close(link, null);
    }
  }

  /** Closes the links to datacenters that are no longer listed. */
  void closeUnlisted() {
    List.copyOf(gatewayLinks).stream()
        .filter(link -> isUnlisted(link, link.peer()))
        .forEach(link -> refuseUnlisted(link, link.peer()));
  }

  private void refuse(Link link, Hello peer, String reason) {
    problems.report(
        "refused the link to %s of %s: %s".formatted(peer.name(), peer.datacenter(), reason));
    link.send(new Refusal(reason));
    close(link, null);
  }

  void onRefusal(Link link, String reason) {
    problems.report(
        link.stream
            + " refused the link: "
            + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
    close(link, null);
  }

  void closeAll() {
    List.copyOf(links.values()).forEach(link -> close(link, null));
  }

  void review() {
    for (Link link : List.copyOf(links.values())) {
      if (link.isTimedOut()) {
        close(link, "timed out");
      } else {
        link.beatIfDue();
      }
    }
  }

  /** Closes a link; {@code failure} is null if the link is closed on purpose. */
  void close(Link link, @Nullable String failure) {
    links.remove(link.stream);
    link.stream.close();
    memberLinks.remove(link);
    topics.onClosed(link);
    if (link.dialed) {
      dialer.onClosed(link, failure);
    }
    if (gatewayLinks.remove(link) || link.dialed) {
      routes.reconsider(link);
      onTopologyChanged.run();
    }
  }
}
