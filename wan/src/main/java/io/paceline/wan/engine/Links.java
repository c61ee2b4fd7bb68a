package io.paceline.wan.engine;

import io.paceline.catalog.HostAndPort;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.LinkConfig;
import io.paceline.wan.engine.WanMessage.PoolState;
import io.paceline.wan.engine.WanMessage.Refusal;
import io.paceline.wan.engine.WanMessage.Route;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Opens and closes links: the exchange of {@link Hello}, name conflicts, duplicates, timeouts. */
final class Links {
  private static final int REASON_CHARS_MAX = 400;

  private final WanState state;
  private final Routes routes;
  private final Topics topics;
  private final Standby standby;
  private final Runnable onTopologyChanged;
  private final LinkDialer dialer;
  private final Map<WanStream, Link> links = new LinkedHashMap<>();

  Links(WanState state, Routes routes, Topics topics, Standby standby, Runnable onTopologyChanged) {
    this.state = state;
    this.routes = routes;
    this.topics = topics;
    this.standby = standby;
    this.onTopologyChanged = onTopologyChanged;
    this.dialer = new LinkDialer(state, routes, standby, this::connect);
  }

  @Nullable Link of(WanStream stream) {
    return links.get(stream);
  }

  // Opening.

  /**
   * Recomputes the announced configuration. Call it when the pool or the response of a join address
   * may have changed.
   */
  void updateConfig() {
    Map<HostAndPort, String> targets = dialer.joinTargets(state.joinTargets);
    if (!state.knowsDatacenters) { // The member that has an address may not be known yet.
      state.joinTargets.forEach(targets::putIfAbsent);
    }
    state.joinTargets = targets;
    LinkConfig current =
        new LinkConfig(state.linkConfig.version(), dialer.joined(), state.pool.unlinked());
    if (!current.equals(state.linkConfig)) {
      state.linkConfig = current;
      state.raiseConfigVersion();
    }
  }

  /** Ends all backoffs, because the member's role has changed. */
  void dialAgain() {
    dialer.resetBackoff();
  }

  void dial() {
    dialer.dial();
  }

  /** Returns whether a join address may lead to a datacenter. */
  boolean expectsLink() {
    return dialer.expectsLink();
  }

  private Link connect(LinkDialer.Target target) {
    Link link =
        new Link(
            state, state.out.connect(target.address(), target.inPool()), target.inPool(), true);
    links.put(link.stream, link);
    link.nonce = state.random.nextLong();
    greet(link);
    return link;
  }

  void accept(WanStream stream, boolean inPool) {
    links.put(stream, new Link(state, stream, inPool, false));
  }

  private void greet(Link link) {
    link.send(
        new Hello(state.pool.localName(), link.nonce, state.serving, routes.local(), state.policy));
  }

  void onHello(Link link, Hello hello) {
    String name = WanConfig.certificateName(hello.datacenter());

    if (!link.inPool && state.config.verifyNames() && !link.stream.isCertifiedAs(name)) {
      refuse(link, hello, "the certificate of " + hello.name() + " lacks the DNS name " + name);
    } else if (!link.inPool && state.serving && isConflict(hello.self().origin())) {
      refuseConflict(link, hello);
    } else if (!link.inPool && hello.serving() && routes.isRival(hello.self())) {
      refuse(link, hello, Routes.conflict(hello.datacenter()));
    } else {
      open(link, hello);
    }
  }

  /**
   * Handles what another member knows of the pool. All members converge on the lowest ID and the
   * highest version, whose join targets replace the remembered ones.
   */
  void onPoolState(PoolState other) {
    PoolState before = state.poolState();
    boolean newer = other.configVersion() > before.configVersion();
    Map<HostAndPort, String> targets = new LinkedHashMap<>(before.joinTargets());
    other.joinTargets().forEach(newer ? targets::put : targets::putIfAbsent);
    state.joinTargets = targets;
    state.poolId = Math.min(state.poolId, other.poolId());
    state.linkConfig = state.linkConfig.withVersionAtLeast(other.configVersion());
    updateConfig();
    if (!state.poolState().equals(before)) {
      onTopologyChanged.run();
    }
  }

  private void open(Link link, Hello hello) {
    if (link.inPool && hello.datacenter().equals(state.pool.datacenter())) {
      onPoolState(new PoolState(hello.self().pool().id(), 0, Map.of()));
    }
    if (link.dialled) {
      dialer.onHello(link, hello);
      updateConfig();
    } else {
      link.nonce = hello.nonce();
      greet(link);
    }
    if (!link.inPool && hello.serving()) {
      routes.onHello(hello.self());
    }
    if (!link.inPool && routes.isUnlinked(hello.self())) {
      // The peer has received the local hello, which tells it to forget this side.
      refuseUnlinked(link, hello);
    } else if (isObsolete(link, hello)) {
      close(link, null);
    } else if (!isWanted(link, hello)) {
      if (!link.inPool) {
        standby.onHello(hello);
      }
      boolean deadEnd = state.config.joinOnly() && !link.inPool && !hello.isElected();
      close(
          link,
          deadEnd ? "it is not a gateway, and this node dials only its join addresses" : null);
    } else if (hello.serving()) {
      openToGateway(link, hello);
    } else {
      link.open(hello);
      state.memberLinks.add(link);
    }
  }

  /** Returns whether to keep this link. Both sides reach the same result. */
  private boolean isWanted(Link link, Hello hello) {
    boolean sameDatacenter = hello.datacenter().equals(state.pool.datacenter());
    if (link.inPool) {
      return sameDatacenter && (link.dialled ? hello.serving() : state.serving);
    }
    return !sameDatacenter && state.serving && hello.serving();
  }

  private void openToGateway(Link link, Hello hello) {
    Link duplicate =
        state.gatewayLinks.stream()
            .filter(other -> other.peer().id() == hello.id())
            .findFirst()
            .orElse(null);
    if (duplicate != null && duplicate.nonce <= link.nonce) {
      close(link, null);
    } else if (state.gatewayLinks.size() >= WanLimits.GATEWAY_LINKS) {
      refuse(link, hello, "a gateway has at most " + WanLimits.GATEWAY_LINKS + " links");
    } else {
      link.open(hello);
      state.gatewayLinks.add(link);
      if (duplicate != null) {
        link.received.putAll(duplicate.received); // no datacenter becomes unreachable by this
        close(duplicate, null);
      }
      if (!state.serving) {
        state.policy = hello.policy().overriddenBy(state.config);
        routes.remind(link);
      }
      onTopologyChanged.run();
    }
  }

  // Closing.

  /** Returns whether a gateway has the name of the local datacenter, but is of another pool. */
  boolean isConflict(Hop gateway) {
    return gateway.datacenter().equals(state.pool.datacenter())
        && !state.pool.contains(gateway.id());
  }

  void refuseConflict(Link link, Hello peer) {
    refuse(
        link,
        peer,
        Routes.conflict(state.pool.datacenter())
            + (state.alone ? " (" + state.pool.localName() + " has not found its peers yet)" : ""));
  }

  private void refuseUnlinked(Link link, Hello peer) {
    boolean here = state.pool.unlinked().contains(peer.datacenter());
    String local = state.pool.datacenter();
    String reason =
        "datacenter %s has unlinked %s"
            .formatted(here ? local : peer.datacenter(), here ? peer.datacenter() : local);
    if (link.dialled) {
      refuse(link, peer, reason);
    } else { // not reported here, because only the dialer can remove its join address
      link.send(new Refusal(reason));
      close(link, null);
    }
  }

  /**
   * Returns whether no join addresses connect the two datacenters any more. Only the dialer decides
   * this, because it has learned of the peer, and so knows how the two are connected.
   */
  private boolean isObsolete(Link link, Hello peer) {
    return link.dialled
        && !link.inPool
        && routes.destinations().containsKey(peer.datacenter())
        && !routes.joinGraph().mayConnect(state.pool.datacenter(), peer.datacenter());
  }

  /** Closes the links that the configuration of either side no longer allows. */
  void closeUnlinked() {
    for (Link link : List.copyOf(state.gatewayLinks)) {
      if (!link.inPool && state.pool.unlinked().contains(link.peer().datacenter())) {
        link.send(routes.local()); // tells the peer why to forget this side
        refuseUnlinked(link, link.peer());
      } else if (isObsolete(link, link.peer())) {
        link.send(routes.local());
        close(link, null);
      }
    }
  }

  /** Tells the other datacenters that this one has left. */
  void sayGoodbye() {
    Route goodbye = routes.local().withdrawn(0, true);
    state.gatewayLinks.stream().filter(link -> !link.inPool).forEach(link -> link.send(goodbye));
  }

  private void refuse(Link link, Hello peer, String reason) {
    state.problem(
        "refused the link to %s of %s: %s".formatted(peer.name(), peer.datacenter(), reason));
    link.send(new Refusal(reason));
    dialer.onRefused(link);
    close(link, null);
  }

  void onRefusal(Link link, String reason) {
    state.problem(
        link.stream
            + " refused the link: "
            + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
    dialer.onRefused(link);
    close(link, null);
  }

  /**
   * Closes the links to gateways that their pool has replaced, without waiting for a timeout. Only
   * a change counts, because the halves of a split pool may disagree for a long time.
   *
   * @param source the gateway that reports the change. If it leaves, it may still have a goodbye to
   *     send
   */
  void closeReplaced(long source, List<Gateway> before, List<Gateway> after) {
    for (Link link : List.copyOf(state.gatewayLinks)) {
      Predicate<Gateway> isPeer = gateway -> gateway.id() == link.peer().id();
      if (link.peer().id() != source
          && before.stream().anyMatch(isPeer)
          && after.stream().noneMatch(isPeer)) {
        close(link, null);
      }
    }
  }

  void closeAll() {
    List.copyOf(links.values()).forEach(link -> close(link, null));
  }

  void onTick() {
    for (Link link : List.copyOf(links.values())) {
      if (link.isTimedOut()) {
        close(link, "timed out");
      } else {
        link.onTick();
      }
    }
  }

  /** Closes a link; {@code failure} is null if that is on purpose. */
  void close(Link link, @Nullable String failure) {
    links.remove(link.stream);
    link.stream.close();
    state.memberLinks.remove(link);
    topics.onClosed(link);
    if (link.dialled) {
      dialer.onClosed(link, failure);
    }
    if (state.gatewayLinks.remove(link) || link.dialled) {
      routes.reconsider(link);
      onTopologyChanged.run();
    }
  }
}
