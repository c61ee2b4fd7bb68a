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
import io.paceline.wan.engine.LocalMember.Role;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.Heartbeat;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.OriginState;
import io.paceline.wan.engine.WanMessage.PoolId;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import io.paceline.wan.engine.WanMessage.Refusal;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unavailable;
import io.paceline.wan.engine.WanMessage.Unsubscribe;
import io.paceline.wan.engine.WanMessage.Update;
import io.paceline.wan.engine.WanMessage.Withdrawal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The WAN protocol state machine of one member (rule X1). It reads the gossip engine's members and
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
 * Routes} finds a path to each datacenter that the pool lists, through other datacenters if
 * necessary.
 *
 * <p>Services are not replicated in advance. The unit of replication is a {@link Topic}: one
 * service of one datacenter. Suppose that a client in Berlin asks for {@code web} in Paris. The
 * client's member subscribes to that topic at its gateway, and the gateway subscribes along its
 * route. In Paris, {@link Exports} fills the topic from the local catalog. The content, and every
 * later change, travels back over the same links, and {@link Imports} decodes it into a catalog. A
 * gateway subscribes only once however many members want the topic, so a change crosses each link
 * once. A special topic, the <em>directory</em>, lists the exported names, so a member knows
 * without asking that an unlisted name does not exist.
 *
 * <p>When a link breaks, the routes change and the subscriptions follow them. If no route is left,
 * each member keeps its copies, marked as stale, until the stale time has passed.
 */
public final class WanEngine {
  /** The freshness reported while data is still loading. Queries may wait for loading to finish. */
  public static final Freshness PENDING = Cause.LOADING.unknown("waiting for linked datacenters");

  /**
   * How long a new gateway waits for routes. This is long enough for two connection attempts from
   * either side.
   */
  private static final long LINKING_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The maximum time a member waits for routes after joining. With a working gateway, they arrive
   * sooner.
   */
  private static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(20);

  /**
   * The minimum interval between disk writes. Directories may change many times a second, and each
   * write replaces the whole file.
   */
  private static final long STORE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * How long a new member waits before it can serve as a gateway. Until then it is still fetching
   * the catalog and would export only part of it.
   */
  private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * How long a newly started gateway is given to find the rest of its pool. Seeds are retried every
   * 15 s, and each failed member about every 30 s.
   */
  private static final long ALONE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The interval over which route changes are batched. Without batching, a mesh would try every
   * possible path to a lost datacenter.
   */
  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final WanConfig config;
  private final WanOutbox out;
  private final EngineClock clock;
  private final ProblemLog problems;
  private final Routes routes;
  private final Exports exports;
  private final Topics topics;
  private final Imports imports;
  private final Standby standby;
  private final Links links;

  // The engine's components read these fields through LocalMember.
  private LanPool pool;
  private FailoverPolicy policy;
  private Role role = Role.MEMBER;
  private long poolId;
  private boolean alone;
  private boolean starting = true;

  private @Nullable WanMemory stored;
  private long storedNanos;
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
    this.config = config;
    this.pool = pool;
    this.out = out;
    policy = FailoverPolicy.DEFAULT.overriddenBy(config);
    poolId = memory.poolId;
    alone = pool.members() == 1;
    LocalMember local = new Self();
    clock = new EngineClock(nowNanos, this::review);
    problems = new ProblemLog(clock, out);
    exports = new Exports(clock, local, problems);
    routes = new Routes(clock, local, problems, random, exports, memory, this::onTopologyChanged);
    topics = new Topics(clock, local, problems, routes, exports, heap);
    imports = new Imports(clock, local, routes, topics, memory);
    standby = new Standby(clock, local, routes);
    links =
        new Links(
            clock, local, problems, random, out, routes, topics, standby, this::onTopologyChanged);
    clock.schedule(ALONE_NANOS, this::onPoolKnown);
    routes.reconcile();
    imports.invalidate();
    imports.refresh();
  }

  // Inputs from the local member.

  /** Called when the member list changes. */
  public void onMembers(long nowNanos, Member local, List<Member> all) {
    input(nowNanos, () -> changePool(pool.next(local, all)));
  }

  /**
   * Signals that the member has joined its pool. Call this only once.
   *
   * @param awaitsLinks whether to wait for links to come up; false if the pool had no gateway
   *     candidate when the member joined, and therefore no links to restore
   */
  public void onJoined(long nowNanos, boolean awaitsLinks) {
    input(
        nowNanos,
        awaitsLinks ? () -> clock.schedule(STARTING_NANOS, this::onStarted) : this::onStarted);
  }

  /** Sets the catalog to export from. Without one, the member cannot serve as a gateway. */
  public void onCatalog(long nowNanos, CatalogSnapshot catalog) {
    input(nowNanos, () -> changeCatalog(catalog));
  }

  /**
   * Starts importing the services mapped to true and stops importing those mapped to false. Service
   * names must be valid and lowercase.
   */
  public void onImports(long nowNanos, Map<String, Boolean> changes) {
    input(nowNanos, () -> changes.forEach(imports::select));
  }

  /** Starts or stops a scan, which loads the full lists of remote services and nodes (rule X4). */
  public void onScan(long nowNanos, boolean wanted) {
    input(nowNanos, () -> imports.scan(wanted));
  }

  /**
   * Reports a problem detected by the driver, such as an expired certificate. The driver calls this
   * repeatedly for as long as the problem persists.
   */
  public void onProblem(long nowNanos, String text) {
    input(nowNanos, () -> problems.report(text));
  }

  /** Runs the timers that are due. */
  public void onDeadline(long nowNanos) {
    run(nowNanos, clock::runDueTimers);
  }

  // Inputs from streams.

  /**
   * Handles an inbound stream that has already been authenticated with either the pool key or TLS.
   */
  public void onAccepted(long nowNanos, WanStream stream, boolean inPool) {
    input(nowNanos, () -> links.accept(stream, inPool));
  }

  /** Handles one message. An invalid message closes its stream. */
  public void onMessage(long nowNanos, WanStream stream, Bytes message) {
    links.of(stream).ifPresent(link -> run(nowNanos, () -> receive(link, message)));
  }

  /**
   * Signals that a stream has connected or read bytes, even if the bytes do not complete a message.
   */
  public void onProgress(long nowNanos, WanStream stream) {
    links.of(stream).ifPresent(link -> run(nowNanos, link::onProgress));
  }

  /** Signals that a stream {@linkplain WanStream#isWritable is writable} again. */
  public void onWritable(long nowNanos, WanStream stream) {
    links.of(stream).ifPresent(link -> run(nowNanos, link::sendParts));
  }

  /** Called when a stream closes or fails to open. */
  public void onClosed(long nowNanos, WanStream stream, String reason) {
    links.of(stream).ifPresent(link -> input(nowNanos, () -> links.close(link, reason)));
  }

  // Results.

  /** Returns when {@link #onDeadline} is next due, or {@link DeadlineQueue#NONE}. */
  public long nextDeadline() {
    return clock.nextDeadline();
  }

  /**
   * Returns the remote datacenters in failover order. The same object is returned until something
   * changes.
   */
  public List<RemoteDatacenter> datacenters() {
    return imports.datacenters();
  }

  /** Returns the current status. */
  public WanStatus status(long nowNanos) {
    clock.advanceTo(nowNanos);
    pool.misconfiguration().ifPresent(problems::report);
    return new WanStatus(
        pool.datacenter(),
        pool.members(),
        pool.gateways().stream().map(Gateway::name).toList(),
        allGateways(),
        role == Role.GATEWAY,
        links.toGateways().stream().map(Link::report).toList(),
        links.memberCount(),
        imports.byDatacenter(ImportedCatalog::lag),
        problems.limitsReached(),
        problems.recent());
  }

  private List<WanStatus.KnownGateway> allGateways() {
    Stream<WanStatus.KnownGateway> remote =
        routes.destinations().stream()
            .flatMap(each -> report(each.name(), each.gateways(), each.isReachable()));
    return Stream.concat(report(pool.datacenter(), pool.gateways(), true), remote).toList();
  }

  private static Stream<WanStatus.KnownGateway> report(
      String datacenter, List<Gateway> gateways, boolean reachable) {
    return gateways.stream()
        .map(
            each -> new WanStatus.KnownGateway(datacenter, each.name(), each.address(), reachable));
  }

  // Transitions.

  private void input(long nowNanos, Runnable transition) {
    run(nowNanos, transition);
    clock.reviewSoon();
  }

  private void run(long nowNanos, Runnable transition) {
    clock.advanceTo(nowNanos);
    transition.run();
    imports.refresh();
  }

  private void receive(Link link, Bytes bytes) {
    link.onReceived(bytes.size());
    try {
      WanMessage message = WanCodec.decode(bytes);
      if (message instanceof Heartbeat heartbeat && link.isOpen()) {
        onHeartbeat(link, heartbeat);
      } else {
        dispatch(link, message);
        clock.reviewSoon();
      }
    } catch (WireFormatException e) {
      problems.report("closed the link to " + link.stream + ": invalid message: " + e.getMessage());
      links.close(link, null);
    }
  }

  /**
   * Dispatches a message to the appropriate component. Unknown messages are ignored, as are
   * messages that are invalid for the sender's or receiver's role.
   */
  private void dispatch(Link link, @Nullable WanMessage message) {
    if (message instanceof Refusal refusal) {
      links.onRefusal(link, refusal.reason());
    } else if (!link.isOpen()) {
      if (message instanceof Hello hello) {
        onHello(link, hello);
      }
    } else if (message instanceof Route route && link.peer().serving()) {
      onRoute(link, route);
    } else if (message instanceof Withdrawal withdrawal) {
      routes.onWithdrawal(link, withdrawal);
    } else if (message instanceof PoolId proposed && link.inPool) {
      onPoolId(proposed.id());
    } else if (message instanceof Subscribe request && role == Role.GATEWAY) {
      topics.onSubscribe(link, request);
    } else if (message instanceof Unsubscribe request) {
      topics.onUnsubscribe(link, request.topic());
    } else if (message instanceof Update update) {
      topics.expecting(link, update.topic(), update.serial()).ifPresent(to -> to.onUpdate(update));
    } else if (message instanceof Unavailable response) {
      topics
          .expecting(link, response.topic(), response.serial())
          .ifPresent(to -> to.onUnavailable(response.reason()));
    }
  }

  private void onHello(Link link, Hello hello) {
    links.onHello(link, hello);
    if (link.isOpen() && link.inPool) {
      onPoolId(hello.self().pool().id());
      // Send the pool ID again in case it has changed since our hello.
      link.send(new PoolId(poolId));
      if (role != Role.GATEWAY) {
        policy = hello.policy().overriddenBy(config);
      }
    }
  }

  /**
   * Adopts and propagates the proposed pool ID if it is lower than ours, so that all members
   * converge on the lowest ID.
   */
  private void onPoolId(long proposed) {
    if (proposed < poolId) {
      poolId = proposed;
      links.allOpen().filter(link -> link.inPool).forEach(link -> link.send(new PoolId(poolId)));
      onTopologyChanged();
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
    if (!route.datacenter().equals(pool.datacenter())) {
      routes.onRoute(link, route);
    } else if (links.isConflict(route.origin())) {
      links.refuseConflict(link, link.peer());
    }
  }

  private void changeCatalog(CatalogSnapshot catalog) {
    if (!hasCatalog) {
      hasCatalog = true;
      clock.schedule(WARM_UP_NANOS, this::onWarmedUp);
    }
    OriginState before = exports.state();
    exports.onCatalog(catalog);
    if (before != exports.state()) {
      onTopologyChanged();
    }
  }

  private void changePool(LanPool next) {
    LanPool before = pool;
    if (next.localId() != before.localId()) { // the address or the datacenter has changed
      links.closeAll();
    }
    if (!next.datacenter().equals(before.datacenter())) {
      imports.reset();
    }
    pool = next;
    if (alone && before.members() == 1 && pool.members() > 1) {
      clock.schedule(WARM_UP_NANOS, this::onPoolKnown);
    }
    if (!pool.exports().equals(before.exports())
        || !pool.remoteDatacenters().equals(before.remoteDatacenters())) {
      routes.reconcile();
      exports.fillAll();
      links.closeUnlisted();
    }
    updateRole();
    onTopologyChanged();
  }

  private void onPoolKnown() {
    alone = false;
    onTopologyChanged();
  }

  private void onStarted() {
    starting = false;
    imports.invalidate();
  }

  private void onWarmedUp() {
    role = Role.CANDIDATE;
    updateRole();
    clock.reviewSoon();
  }

  private void updateRole() {
    boolean serves = pool.isElected(pool.localId()) || standby.isActive();
    // A leaving gateway keeps its role, because it may be the last one able to tell other
    // datacenters about removed instances.
    if (role == Role.MEMBER || pool.isLeaving() || serves == (role == Role.GATEWAY)) {
      return;
    }
    links.closeAll();
    role = serves ? Role.GATEWAY : Role.CANDIDATE;
    links.dialAgain();
    routes.destinations().forEach(Destination::onRoleChanged);
    clock.schedule(LINKING_NANOS, this::onStarted);
    out.info(
        (serves ? "this node is now" : "this node is no longer")
            + " a gateway of datacenter "
            + pool.datacenter()
            + (standby.isActive()
                ? ": it can reach a datacenter that the elected gateways cannot"
                : ""));
    onTopologyChanged();
  }

  private void onTopologyChanged() {
    imports.invalidate();
    if (!roundScheduled) {
      roundScheduled = true;
      clock.schedule(role == Role.GATEWAY ? ROUND_NANOS : 0, this::onRound);
    }
  }

  private void onRound() {
    roundScheduled = false;
    topics.followRoutes();
    links.allOpen().forEach(link -> routes.announce(link, false));
    links.dial();
    logReachability();
    store(0);
    clock.reviewSoon();
  }

  private void logReachability() {
    if (role == Role.GATEWAY) {
      routes.destinations().forEach(each -> each.logReachability(out));
    }
  }

  /**
   * Persists the state if it has changed and at least {@code pauseNanos} has elapsed since the last
   * write.
   */
  private void store(long pauseNanos) {
    if (!pool.hasCandidate()) {
      // Don't overwrite the stored state, because the datacenter list may not be known yet.
      return;
    }
    WanMemory memory =
        new WanMemory(
            poolId, routes.remembered(), imports.byDatacenter(ImportedCatalog::directory));
    if (stored == null
        || (!memory.hasContentOf(stored) && clock.hasPassed(storedNanos, pauseNanos))) {
      stored = memory;
      storedNanos = clock.now();
      out.store(memory.lines());
    }
  }

  /** Runs all time-based checks; see {@link EngineClock}. */
  private void review() {
    links.review();
    standby.review();
    updateRole();
    routes.review();
    exports.review();
    topics.review();
    imports.review();
    pool.misconfiguration().ifPresent(problems::report);
    links.dial();
    logReachability();
    store(STORE_PAUSE_NANOS);
  }

  private final class Self implements LocalMember {
    @Override
    public WanConfig config() {
      return config;
    }

    @Override
    public LanPool pool() {
      return pool;
    }

    @Override
    public Role role() {
      return role;
    }

    @Override
    public PoolInfo poolInfo() {
      return new PoolInfo(poolId, pool.members(), pool.gateways(), alone);
    }

    @Override
    public FailoverPolicy policy() {
      return policy;
    }

    @Override
    public Set<Link> gatewayLinks() {
      return links.toGateways();
    }

    @Override
    public boolean isStarting() {
      return starting;
    }
  }
}
