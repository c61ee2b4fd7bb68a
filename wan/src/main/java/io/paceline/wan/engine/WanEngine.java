package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.common.memory.HeapBudget;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.EndOfRoutes;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.Heartbeat;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.PoolState;
import io.paceline.wan.engine.WanMessage.Refusal;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unsubscribe;
import io.paceline.wan.engine.WanMessage.Update;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One member's part in linking datacenters (rule X1). It reads the gossip engine's members and
 * catalog, and never writes to them. It is passive: inputs carry the time, and output goes to a
 * {@link WanOutbox}. One thread owns it.
 *
 * <pre>
 * member --- gateway === gateway (transit) === gateway --- catalog of the origin
 *    pool's key       TLS                  TLS
 * </pre>
 *
 * <p>Each datacenter is a gossip pool of its own, and pools never gossip with each other. Instead,
 * {@link LanPool} elects two members of each pool as <em>gateways</em>, and {@link Standby} adds a
 * third if those cannot reach a datacenter. {@link Links} connects the gateways of different
 * datacenters, and each ordinary member to one gateway of its own pool. Over these links, {@link
 * Routes} finds a path to each datacenter, through others if necessary.
 *
 * <p>Services are not replicated in advance. The unit of replication is a {@link Topic}: one
 * service of one datacenter. Suppose that a client in Berlin asks for {@code web} in Paris. Its
 * member subscribes to that topic at its gateway, and the gateway subscribes along its route. In
 * Paris, {@link Exports} fills the topic from the local catalog. The content, and every later
 * change, travels back over the same links, and {@link Imports} decodes it into a catalog. A
 * gateway subscribes only once however many members want the topic, so a change crosses each link
 * once. A special topic, the <em>directory</em>, lists the exported names, so a member knows
 * without asking that another name does not exist.
 *
 * <p>When a link breaks, the routes change and the subscriptions follow them. If no route is left,
 * each member keeps its copies, marked as stale, until the stale time has passed.
 */
public final class WanEngine {
  /** The freshness of what is about to arrive, so that a query may wait for it. */
  public static final Freshness PENDING = Cause.LOADING.unknown("waiting for linked datacenters");

  /** How long a new gateway waits to be dialed. Its peers retry every 3 s. */
  private static final long DIAL_BACK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * How long a member waits for its gateway to list the datacenters. A working gateway needs less.
   */
  private static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(20);

  /**
   * The pause between two writes to disk. Directories may change many times a second, and each
   * write replaces the whole file.
   */
  private static final long STORE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * How long a new member waits before it serves. It is still fetching the catalog, and would
   * export only a part.
   */
  private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * How long a gateway that has just started may still be looking for its pool. A pool retries its
   * seeds every 15 s, and each failed member about every 30 s.
   */
  private static final long ALONE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The length of a round. Routes change in rounds, so that a mesh does not try every path to a
   * lost datacenter.
   */
  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final WanState state;
  private final Routes routes;
  private final Exports exports;
  private final Topics topics;
  private final Imports imports;
  private final Standby standby;
  private final Links links;
  private final DeadlineQueue timers = new DeadlineQueue();

  private @Nullable WanMemory stored;
  private long storedNanos;
  private long startedNanos;
  private long servingSinceNanos;
  private boolean hasCatalog;

  private boolean roundScheduled;

  /** Creates an engine whose first deadline is due now. */
  public WanEngine(
      long nowNanos,
      WanConfig config,
      LanPool pool,
      WanMemory memory,
      RandomGenerator random,
      WanOutbox out,
      HeapBudget heap) {
    state = new WanState(config, pool, memory, random, out);
    state.nowNanos = nowNanos;
    startedNanos = nowNanos;
    storedNanos = nowNanos;
    exports = new Exports(state);
    routes = new Routes(state, exports, this::onTopologyChanged);
    topics = new Topics(state, routes, exports, heap);
    imports = new Imports(state, routes, topics);
    standby = new Standby(state, routes);
    links = new Links(state, routes, topics, standby, this::onTopologyChanged);
    routes.restore(memory.routes);
    links.updateConfig();
    timers.at(nowNanos, this::onTick);
    if (pool.members() == 1) {
      state.alone = true;
      timers.at(nowNanos + ALONE_NANOS, now -> onPoolKnown());
    }
  }

  // Inputs of the local member.

  /** Handles a change of the member list. */
  public void onMembers(long nowNanos, Member local, List<Member> all) {
    input(nowNanos, () -> changePool(state.pool.next(local, all)));
  }

  /**
   * Sets the catalog to export from. The first call also signals that the member has joined its
   * pool.
   */
  public void onCatalog(long nowNanos, CatalogSnapshot catalog) {
    if (!hasCatalog) {
      hasCatalog = true;
      startedNanos = nowNanos;
      timers.at(nowNanos + WARM_UP_NANOS, now -> onReady());
    }
    input(nowNanos, () -> changeCatalog(catalog));
  }

  /**
   * Starts (true) or ends (false) the import of services: valid names in lower case, or {@code *}.
   */
  public void onImports(long nowNanos, Map<String, Boolean> changes) {
    input(nowNanos, () -> changes.forEach(imports::select));
  }

  /**
   * Reports a problem that the driver has found, such as an expired certificate. The driver repeats
   * the call while the problem lasts.
   */
  public void onProblem(long nowNanos, String text) {
    input(nowNanos, () -> state.problem(text));
  }

  /** Runs the timers that are due. */
  public void onDeadline(long nowNanos) {
    input(nowNanos, () -> timers.run(nowNanos));
  }

  // Inputs of streams.

  /**
   * Handles a stream that a peer has opened. It is authenticated by the pool's key, or else by TLS.
   */
  public void onAccepted(long nowNanos, WanStream stream, boolean inPool) {
    input(nowNanos, () -> links.accept(stream, inPool));
  }

  /** Handles one message. An invalid message closes its stream. */
  public void onMessage(long nowNanos, WanStream stream, Bytes message) {
    Link link = links.of(stream);
    if (link != null) {
      input(nowNanos, () -> receive(link, message));
    }
  }

  /** Handles a stream that has ended, or could not be opened. */
  public void onClosed(long nowNanos, WanStream stream, String reason) {
    Link link = links.of(stream);
    if (link != null) {
      input(nowNanos, () -> links.close(link, reason));
    }
  }

  // Results.

  /** Returns when {@link #onDeadline} is next due. */
  public long nextDeadline() {
    return timers.next();
  }

  /**
   * Returns the remote datacenters in failover order: the same object as long as nothing changed.
   */
  public List<RemoteDatacenter> datacenters() {
    return imports.datacenters();
  }

  /**
   * Returns the freshness of the list of {@link #datacenters}. If no gateway confirms the list in
   * time, it counts as complete anyway.
   */
  public Freshness freshness() {
    boolean awaited = !state.knowsDatacenters && state.pool.hasCandidate();
    return awaited && state.since(startedNanos) < STARTING_NANOS ? PENDING : Freshness.CURRENT;
  }

  /** Returns the state as of the last input. */
  public WanStatus status() {
    return new WanStatus(
        state.pool.datacenter(),
        state.pool.members(),
        state.pool.gateways().stream().map(Gateway::name).toList(),
        allGateways(),
        state.serving,
        state.gatewayLinks.stream().map(Link::report).toList(),
        state.memberLinks.size(),
        imports.lag(),
        state.limitsReached,
        state.problems());
  }

  private List<WanStatus.KnownGateway> allGateways() {
    Stream<WanStatus.KnownGateway> remote =
        routes.destinations().values().stream()
            .filter(
                each ->
                    datacenters().stream().anyMatch(listed -> listed.name().equals(each.name())))
            .flatMap(each -> report(each.name(), each.route.pool().gateways(), each.isReachable()));
    return Stream.concat(report(state.pool.datacenter(), state.pool.gateways(), true), remote)
        .toList();
  }

  private static Stream<WanStatus.KnownGateway> report(
      String datacenter, List<Gateway> gateways, boolean reachable) {
    return gateways.stream()
        .map(
            each -> new WanStatus.KnownGateway(datacenter, each.name(), each.address(), reachable));
  }

  // Transitions.

  private void input(long nowNanos, Runnable transition) {
    state.nowNanos = nowNanos;
    transition.run();
    imports.refresh();
  }

  private void receive(Link link, Bytes bytes) {
    link.onReceived(bytes.size());
    try {
      dispatch(link, WanCodec.decode(bytes));
    } catch (WireFormatException e) {
      state.problem("closed the link to " + link.stream + ": invalid message: " + e.getMessage());
      links.close(link, null);
    }
  }

  /**
   * Passes a message to the part that handles it. A message that is unknown, or does not fit the
   * roles of the two sides, is ignored.
   */
  private void dispatch(Link link, @Nullable WanMessage message) {
    if (message instanceof Refusal refusal) {
      links.onRefusal(link, refusal.reason());
    } else if (!link.isOpen()) {
      if (message instanceof Hello hello) {
        links.onHello(link, hello);
      }
    } else if (message instanceof Heartbeat heartbeat) {
      onHeartbeat(link, heartbeat);
    } else if (message instanceof Route route && (link.peer().serving() || route.isWithdrawn())) {
      onRoute(link, route);
    } else if (message instanceof EndOfRoutes && link.inPool && link.peer().serving()) {
      onDatacentersKnown();
    } else if (message instanceof PoolState poolState && link.inPool) {
      links.onPoolState(poolState);
    } else if (message instanceof Subscribe request && state.serving) {
      topics.onSubscribe(link, request);
    } else if (message instanceof Unsubscribe request) {
      topics.onUnsubscribe(link, request.topic());
    } else if (message instanceof Update update) {
      topics.onUpdate(link, update);
    }
  }

  private void onHeartbeat(Link link, Heartbeat heartbeat) {
    long distanceNanos = link.distanceNanos();
    link.onHeartbeat(heartbeat);
    if (link.distanceNanos() != distanceNanos) {
      routes.reconsider(link);
    }
    routes.announce(link, true);
  }

  private void onRoute(Link link, Route route) {
    if (!route.datacenter().equals(state.pool.datacenter())) {
      Route last = link.received.get(route.datacenter());
      routes.onRoute(link, route);
      if (last != null && !route.isStale() && route.datacenter().equals(link.peer().datacenter())) {
        links.closeReplaced(link.peer().id(), last.pool().gateways(), route.pool().gateways());
      }
    } else if (!route.isWithdrawn() && links.isConflict(route.origin())) {
      links.refuseConflict(link, link.peer());
    }
  }

  private void onDatacentersKnown() {
    state.knowsDatacenters = true;
    onTopologyChanged();
  }

  /**
   * Returns whether the search for datacenters is over. One link brings the routes of all connected
   * datacenters, so the engine does not wait for other join addresses that stay silent. It waits
   * only briefly for a datacenter that was never linked, because no member has had its services.
   */
  private boolean hasFoundDatacenters() {
    return state.serving
        && state.since(servingSinceNanos) >= DIAL_BACK_NANOS
        && (!routes.destinations().isEmpty()
            || !links.expectsLink()
            || state.since(servingSinceNanos) >= WanLimits.LINK_WAIT_NANOS);
  }

  private void changeCatalog(CatalogSnapshot catalog) {
    long ageNanos = exports.ageNanos();
    exports.onCatalog(catalog);
    if (ageNanos != exports.ageNanos()) {
      onTopologyChanged();
    }
  }

  private void changePool(LanPool pool) {
    LanPool before = state.pool;
    if (pool.localId() != before.localId()) { // another address or datacenter
      links.closeAll();
      routes.remove(pool.datacenter());
    }
    if (!pool.datacenter().equals(before.datacenter())) {
      imports.reset();
    }
    state.pool = pool;
    if (state.alone && before.members() == 1 && pool.members() > 1) {
      timers.at(state.nowNanos + WARM_UP_NANOS, now -> onPoolKnown());
    }
    links.updateConfig();
    if (!pool.exports().equals(before.exports()) || !pool.unlinked().equals(before.unlinked())) {
      exports.onPatternsChanged();
    }
    updateRole();
    links.closeReplaced(pool.localId(), before.gateways(), pool.gateways());
    onTopologyChanged();
  }

  private void onPoolKnown() {
    state.alone = false;
    onTopologyChanged();
  }

  private void onReady() {
    state.ready = true;
    updateRole();
  }

  private void updateRole() {
    LanPool pool = state.pool;
    if (state.serving && pool.isDissolved()) {
      links.sayGoodbye();
    }
    // A gateway serves while it leaves: its peers may be leaving, too, and the last says goodbye.
    boolean serving =
        pool.isLeaving()
            ? state.serving && !pool.isDissolved()
            : state.ready && (pool.isElected(pool.localId()) || standby.isActive());
    if (serving != state.serving) {
      state.serving = false; // the routes that are lost now are not worth a log line
      links.closeAll();
      state.serving = serving;
      state.raiseConfigVersion();
      links.dialAgain();
      servingSinceNanos = state.nowNanos;
      state.out.info(
          (serving ? "now" : "no longer")
              + " a gateway of datacenter "
              + pool.datacenter()
              + (standby.isActive()
                  ? ": it reaches a datacenter that the elected gateways do not"
                  : ""));
      onTopologyChanged();
    }
  }

  private void onTopologyChanged() {
    imports.invalidate();
    if (!roundScheduled) {
      roundScheduled = true;
      timers.at(state.nowNanos + (state.serving ? ROUND_NANOS : 0), now -> onRound());
    }
  }

  private void onRound() {
    links.closeUnlinked();
    roundScheduled = false;
    topics.routeAll();
    state.gatewayLinks.forEach(link -> routes.announce(link, false));
    state.memberLinks.forEach(link -> routes.announce(link, false));
    links.dial();
    store();
  }

  private void store() {
    WanMemory memory = new WanMemory(state.poolState(), routes.remembered(), imports.directories());
    if (stored == null || !memory.hasContentOf(stored)) {
      stored = memory;
      storedNanos = state.nowNanos;
      state.storedDirectories = memory.directories;
      state.out.store(memory.lines());
    }
  }

  private void onTick(long nowNanos) {
    timers.at(nowNanos + WanLimits.TICK_NANOS, this::onTick);
    links.onTick();
    standby.onTick();
    updateRole();
    routes.onTick();
    exports.onTick(); // first: what it has expired is no longer an old copy
    topics.onTick();
    imports.onTick();
    state.pool.misconfiguration().ifPresent(state::problem);
    if (!state.knowsDatacenters && hasFoundDatacenters()) {
      onDatacentersKnown();
    }
    links.dial();
    if (state.since(storedNanos) >= STORE_PAUSE_NANOS) {
      store();
    }
  }
}
