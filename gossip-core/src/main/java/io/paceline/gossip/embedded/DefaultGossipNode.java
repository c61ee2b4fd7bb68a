package io.paceline.gossip;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.RoundTrips;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.common.concurrent.Interrupts;
import io.paceline.common.concurrent.ListenerExecutor;
import io.paceline.common.concurrent.OwnedThreads;
import io.paceline.common.concurrent.SharedThreads;
import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.RequiredLibraries;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.MembershipListener;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.cluster.NetworkCoordinate;
import io.paceline.gossip.cluster.Query;
import io.paceline.gossip.cluster.QueryProgress;
import io.paceline.gossip.cluster.QueryProgress.Finished;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.cluster.SuspicionEvent;
import io.paceline.gossip.engine.Command;
import io.paceline.gossip.engine.EngineConfig;
import io.paceline.gossip.engine.GossipEngine;
import io.paceline.gossip.engine.LayeredEngine;
import io.paceline.gossip.engine.PreviousRun;
import io.paceline.gossip.engine.RestartingPeers;
import io.paceline.gossip.message.Coordinate;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.node.AddressMonitor;
import io.paceline.gossip.node.DatacenterLinks;
import io.paceline.gossip.node.NodeCatalog;
import io.paceline.gossip.node.NodeEvents;
import io.paceline.gossip.node.NodeMetrics;
import io.paceline.gossip.node.NodeProblems;
import io.paceline.gossip.node.NodeQueries;
import io.paceline.gossip.serf.KeyManager;
import io.paceline.gossip.serf.Members;
import io.paceline.gossip.serf.RequestRules;
import io.paceline.gossip.storage.NodeStore;
import io.paceline.gossip.storage.StoredKeys;
import io.paceline.gossip.transport.NettyDriver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a gossip cluster that runs in this process. It discovers peers, detects their
 * failures, and shares the service catalog with other Paceline nodes. It is a full member of a Serf
 * cluster. It is thread-safe, and several nodes may run in one JVM.
 *
 * <p>Code chained to a future runs on a shared daemon thread unless it names another executor. A
 * method with an invalid argument throws immediately. A future fails if the state of the node
 * prevents the operation, or if the Lamport time (up to 8 more bytes) pushes a message over its
 * size limit.
 */
public final class GossipNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GossipNode.class);

  private final GossipConfig config;
  private final NodeStore store;
  private final NodeEvents events;
  private final NettyDriver driver;
  private final DatacenterLinks links;
  private final NodeCatalog catalog;
  private final NodeQueries queries;
  private final ClusterKeyring keyring;
  private final AddressMonitor addresses;
  private final RequestRules rules;
  private final AnnouncedTags announcedTags;
  private final SharedThreads.Lease sharedThreads;

  /** Whether gossip has started. Before that, a leave would notify no peer. */
  private volatile boolean gossiping;

  private GossipNode(GossipConfig config, NodeStore store, DatacenterLinks links)
      throws IOException {
    this.config = config;
    this.store = store;
    this.events = new NodeEvents(store, this::onNameLost);
    Optional<StoredKeys> keys = store.keys(config.keys());
    this.driver = NettyDriver.bind(config.driver(keys.map(StoredKeys::ring)), events);
    this.links = links;
    this.catalog =
        new NodeCatalog(
            config.name(),
            driver,
            events,
            links.catalogs(),
            store,
            config.checkTargets(),
            config.serviceValidator());
    this.announcedTags =
        new AnnouncedTags(
            config.tags(),
            tags ->
                driver.command(
                    new Command.SetTags(config.announced(tags, links.tags())), () -> null));
    this.rules = new RequestRules(config.serf(), config.name());
    this.queries = new NodeQueries(driver, events, rules);
    this.keyring = new ClusterKeyring(queries, keys.isPresent());
    this.addresses =
        new AddressMonitor(
            config.name(),
            config.advertise(),
            config.network(),
            config.allowList(),
            driver,
            events,
            links::onAddressReplaced);

    try {
      PeerAddress address = addresses.choose();
      config.requireAllowed("address", address.ip());
      config.security().warnIfOpen(driver.address(), keys.isPresent());
      links.bind(config.datacenter(), new DatacenterLinks.NodeParts(driver, events, store));
      startEngine(keys, address);
      addresses.start();
    } catch (IOException | RuntimeException e) {
      catalog.close();
      links.close();
      driver.close();
      throw e;
    }
    this.sharedThreads = SharedThreads.lease();
  }

  private void startEngine(Optional<StoredKeys> stored, PeerAddress address) throws IOException {
    EngineConfig engineConfig =
        config
            .engine(address, stored.isPresent(), links.tags())
            .lastEpoch(store.lastEpoch())
            .startTime(Instant.now())
            .build();
    PreviousRun previous = previousRun();
    @Nullable KeyManager keys = stored.orElse(null);
    RandomGenerator random = new SplittableRandom(new SecureRandom().nextLong());
    driver.start(
        (out, sizer) -> new LayeredEngine(engineConfig, sizer, random, keys, out, driver.heap()));
    driver.commands(List.of(new Command.ExpectCluster(config.hasSeeds(), previous))).join();
    catalog.restore(store.lastRegistrations()).join(); // before any other request
  }

  /**
   * Returns the stored state of the previous run. A node that has left, and is restarted without
   * seeds, is meant to start a cluster of its own.
   */
  private PreviousRun previousRun() throws IOException {
    PreviousRun stored = store.previousRun();
    return stored.kind() == PreviousRun.Kind.LEFT && !config.hasSeeds()
        ? PreviousRun.UNKNOWN
        : stored;
  }

  /**
   * Binds the ports and starts gossiping. The seeds of the configuration are resolved and joined in
   * the background, for as long as the node runs; {@code catalog().ready()} completes when the
   * catalog of the cluster has arrived.
   *
   * @throws IllegalArgumentException if a seed is on another host and the node is bound to loopback
   * @throws IllegalStateException if a required library is missing from the class path
   * @throws java.net.BindException if the port is in use
   * @throws IOException if the node cannot listen or its data directory cannot be used
   */
  public static GossipNode start(GossipConfig config) throws IOException {
    GossipNode node = bind(config);
    node.startGossip();
    return node;
  }

  /**
   * Binds the ports like {@link #start}, and fails in the same ways, but stays invisible to peers
   * until {@link #startGossip} is called. In between, a process can start other servers that may
   * fail.
   */
  public static GossipNode bind(GossipConfig config) throws IOException {
    return bind(config, DatacenterLinks.NONE);
  }

  /** Like {@link #bind(GossipConfig)}, for a node with links to other datacenters. */
  @SuppressWarnings("exports")
  public static GossipNode bind(GossipConfig config, DatacenterLinks links) throws IOException {
    RequiredLibraries.of("gossip")
        .requireNetty()
        .requireEpoll()
        .require("com.google.re2j", "re2j", "com.google.re2j.Pattern");
    config.requireReachableSeeds();
    NodeStore store = NodeStore.open(config.name(), config.dataDirectory(), config.agent());
    try {
      return OwnedThreads.startAside(() -> new GossipNode(config, store, links));
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /**
   * Starts responding to peers, and joins the cluster in the background. Call this method once,
   * after {@link #bind}.
   */
  public void startGossip() {
    gossiping = true;
    store.onGossipStarted();
    driver.receive();
    links.start();
    if (config.hasSeeds()) {
      join(
          new Command.Join(config.withPort(config.seeds()), config.providers().kinds()),
          new CompletableFuture<>());
    }
    driver.command(new Command.Rejoin(), () -> null);
  }

  /** Returns the local member's name. */
  public String name() {
    return config.name();
  }

  /**
   * Returns the address that is advertised to peers, with the port that was actually bound. It
   * changes if the node is bound to a wildcard address and the host's address changes.
   */
  public InetSocketAddress address() {
    return localMember().address();
  }

  /**
   * Joins a cluster through the given seeds, each written as {@code HOST} or {@code HOST:PORT}. The
   * future returns the number of seeds reached, which is 0 if they resolve only to this node's
   * address. It fails with an {@link IOException} if none could be reached. In either case, the
   * seeds are resolved again in the background: every 15 seconds, less often in a large cluster,
   * and every few seconds while none is reached.
   *
   * <p>If this node was a cluster of one, its catalog is unknown until the joined cluster's catalog
   * has arrived, or the attempt has failed. Wait for this future, then for {@code
   * catalog().ready()}.
   *
   * @throws IllegalArgumentException if a seed is malformed
   */
  public CompletableFuture<Integer> join(List<String> seeds) {
    CompletableFuture<Integer> result = new CompletableFuture<>();
    return join(new Command.Join(config.withPort(seeds)), result).thenCompose(begun -> result);
  }

  private CompletableFuture<Void> join(Command.Join join, CompletableFuture<Integer> result) {
    return driver.command(
        join,
        () -> {
          events.seeds().add(join.seeds());
          events.joins().add(result, List.copyOf(join.seeds().keySet()));
          return null;
        });
  }

  /**
   * Returns the address of the process that won a name conflict, if the node has closed itself for
   * that reason; see {@link MembershipListener#onNameLost}.
   */
  public Optional<InetSocketAddress> nameConflictWinner() {
    return events.nameConflictWinner();
  }

  /** Returns all members in any status, ordered by name. */
  public List<Member> members() {
    return events.state().members();
  }

  /** Returns the local member. */
  public Member localMember() {
    return events.state().localMember();
  }

  /** Returns the member with the given name, if it is known. */
  public Optional<Member> member(String name) {
    requireNonNull(name, "name");
    return Members.find(members(), name);
  }

  /**
   * Returns the service catalog that the Paceline members of the cluster share. It omits the
   * services of members that have failed or left. Once the node is closed, it rejects lookups.
   */
  public ServiceCatalog catalog() {
    return catalog.front();
  }

  /** Returns the registry of the services that this node owns. */
  public ServiceRegistry registry() {
    return catalog.registry();
  }

  /**
   * Returns a builder for a chooser of a service's instances. It is preconfigured with the {@link
   * #roundTrips}, and with this node's name for subsetting large services.
   */
  public ServiceChooser.Builder chooser(String service) {
    return catalog.chooser(service);
  }

  /**
   * Returns the estimated round trips from this node to its peers, from network coordinates
   * (Vivaldi). While they are in use, the estimates are at most a second old. There is no estimate
   * for a peer that has not acked a ping from this node, or that does not run Serf. A closed node
   * keeps its last estimates.
   */
  public RoundTrips roundTrips() {
    return roundTrips(name());
  }

  /**
   * Returns the estimated round trips from another member, using the coordinates known to this
   * node. There are no estimates if that member is unknown or has not acked a ping from this node.
   *
   * @param member the member's exact name
   */
  public RoundTrips roundTrips(String member) {
    return catalog.roundTrips(member);
  }

  /**
   * Adds a listener. It first receives {@link MembershipEvent.Joined} for every alive or leaving
   * member, then every change. It runs on a shared daemon thread and may block.
   */
  public Subscription listen(MembershipListener listener) {
    return listen(listener, SharedThreads.EXECUTOR);
  }

  /** Like {@link #listen(MembershipListener)}, but on the given executor. */
  public Subscription listen(MembershipListener listener, Executor executor) {
    return events.listen(listener, executor, driver);
  }

  /**
   * Replaces the local member's tags; peers see them with the next gossip.
   *
   * @throws IllegalArgumentException if they exceed 512 bytes when encoded, or conflict with the
   *     tags required by Consul's pool
   */
  public CompletableFuture<Void> setTags(Map<String, String> tags) {
    return announcedTags.setOwn(tags);
  }

  /**
   * Declares that this member may have more instances of the given services than it has registered.
   * Use it when the instances are imported from a source that has not responded yet, such as
   * multicast DNS. All members then show these services as unknown instead of absent, until a later
   * call for the same source omits them.
   *
   * @param source an arbitrary name that distinguishes this source from others
   * @throws IllegalArgumentException if a name has a comma, or the names do not fit in the 512
   *     bytes of the member's tags
   */
  public CompletableFuture<Void> setIncompleteServices(String source, Set<String> services) {
    return announcedTags.setIncomplete(source, services);
  }

  /**
   * Sets one of Paceline's reserved tags, which {@link #setTags} does not replace. This method is
   * not API. @hidden
   */
  @SuppressWarnings("InvalidBlockTag") // javadoc allows it on a method
  public CompletableFuture<Void> setReservedTag(String name, String value) {
    return announcedTags.setReserved(name, value);
  }

  /**
   * Sends a user event to all members.
   *
   * @param coalesce whether receivers may keep only the latest of several events with this name
   * @throws IllegalArgumentException if the encoded event exceeds 512 bytes
   */
  public CompletableFuture<Void> fireEvent(String name, byte[] payload, boolean coalesce) {
    Bytes copy = Bytes.copyOf(payload);
    rules.requireEvent(name, copy);
    return driver.command(new Command.FireEvent(name, copy, coalesce), () -> null);
  }

  /**
   * Sends a query to the members, including this node. The future completes with the responses
   * after the request's timeout. It fails if 256 queries are already running.
   *
   * @throws IllegalArgumentException if the encoded query exceeds 1,024 bytes or has a reserved
   *     name
   */
  public CompletableFuture<Finished> query(QueryRequest request) {
    return queries.send(request);
  }

  /**
   * Like {@link #query(QueryRequest)}, but also reports each ack, each response and the end of the
   * query to a listener. The listener runs on a shared daemon thread, in order, one call at a time.
   */
  public CompletableFuture<Finished> query(
      QueryRequest request, Consumer<? super QueryProgress> listener) {
    return query(request, listener, SharedThreads.EXECUTOR);
  }

  /** Like {@link #query(QueryRequest, Consumer)}, but on the given executor. */
  public CompletableFuture<Finished> query(
      QueryRequest request, Consumer<? super QueryProgress> listener, Executor executor) {
    return queries.send(request, listener, executor);
  }

  /**
   * Handles the queries with this name that target this node, until the subscription is closed.
   * Queries without a handler are still acknowledged. While 256 handler calls are pending, further
   * queries are dropped. The handler runs on a shared daemon thread, one query at a time. It may
   * respond later, on another thread, or not at all. Its exceptions are logged.
   *
   * @throws IllegalArgumentException if the name is reserved or already has a handler
   */
  public Subscription handleQuery(String name, Consumer<? super Query> handler) {
    return queries.handle(name, handler);
  }

  /** Like {@link #handleQuery(String, Consumer)}, but on an executor, possibly in parallel. */
  public Subscription handleQuery(String name, Consumer<? super Query> handler, Executor executor) {
    return queries.handle(name, handler, executor);
  }

  /** Returns the keys of the whole cluster. */
  public ClusterKeyring keyring() {
    return keyring;
  }

  /**
   * Marks a failed member as left, so that peers stop reconnecting to it. An alive member is shown
   * as leaving until it refutes that. The future completes when the new status is shown here; it
   * fails with {@link IllegalArgumentException} if no member has that name.
   *
   * @param prune whether all members should also remove it from their lists immediately, instead of
   *     after a day. This can be repeated for a member that the local node has already removed, in
   *     case peers missed the broadcast
   */
  public CompletableFuture<Void> forceLeave(String name, boolean prune) {
    return driver.command(new Command.ForceLeave(requireNonNull(name), prune), () -> null);
  }

  /**
   * Declares that the members that this node reaches are the whole cluster. The node stops waiting
   * for seeds, former peers and lost peers that do not respond, so its catalog becomes current and
   * reports their services as absent. It still dials them, and merges with them if they return.
   *
   * <p>Call it only if those members are gone. A node cannot distinguish that from a network
   * partition, unless their hosts refuse connections. The call has no effect if the node is not
   * waiting for any member.
   */
  public CompletableFuture<Void> bootstrap() {
    return driver.command(new Command.Bootstrap(), () -> null);
  }

  /**
   * Returns the estimated round trip between two members, from their network coordinates (Vivaldi).
   * The estimate is absent until both have acked a ping from this node; the node's own coordinate
   * is always known. Members that do not run Serf have no coordinates.
   */
  public CompletableFuture<Optional<Duration>> rtt(String a, String b) {
    requireNonNull(a, "a");
    requireNonNull(b, "b");
    return driver.read(engine -> engine.rtt(a, b));
  }

  /**
   * Returns the coordinates of this node and of all peers that have acked one of its pings, by
   * name.
   */
  public CompletableFuture<Map<String, NetworkCoordinate>> coordinates() {
    return driver.read(GossipEngine::coordinates).thenApply(GossipNode::toPublic);
  }

  private static Map<String, NetworkCoordinate> toPublic(Map<String, Coordinate> byMember) {
    Map<String, NetworkCoordinate> all = new LinkedHashMap<>();
    byMember.forEach(
        (member, at) ->
            all.put(
                member,
                NetworkCoordinate.of(
                    at.vector().toArray(), at.error(), at.adjustment(), at.height())));
    return Collections.unmodifiableMap(all);
  }

  /**
   * Reports the names of the members that have {@link #coordinates}: once now, and again whenever
   * they change. The listener gets one call at a time.
   */
  public Subscription watchCoordinates(Consumer<? super Set<String>> listener, Executor executor) {
    requireNonNull(listener, "listener");
    return events.coordinates().watch(listener, new ListenerExecutor(executor));
  }

  /**
   * Returns this node's metrics, described in {@code docs/reference/metrics.md}. For Micrometer,
   * use {@link GossipMeters}.
   */
  public CompletableFuture<List<Metric>> metrics() {
    return driver
        .read(engine -> NodeMetrics.of(engine.metrics(), driver, members(), catalog))
        .thenCombine(
            links.metrics(),
            (own, linked) -> Stream.concat(own.stream(), linked.stream()).toList());
  }

  /**
   * Returns what keeps this node from reaching its peers now: a firewall that blocks UDP or TCP,
   * and the errors of its seeds while its catalog is not current. It also reports each limit on
   * memory that is almost reached. The messages are meant for operators, and their wording may
   * change.
   */
  public CompletableFuture<List<String>> problems() {
    return driver.read(engine -> NodeProblems.of(engine, events.seeds(), driver.heap()));
  }

  /**
   * Returns messages for operators about gossip that was rejected in the last two minutes, because
   * its sender has a different key or label. Any host can cause them, so unlike {@link #problems}
   * they do not show that something is wrong with this node. Their wording may change.
   */
  public List<String> warnings() {
    return NodeProblems.warnings(driver);
  }

  /**
   * Returns a member's suspicion events, oldest first: suspicions with their source and
   * incarnation, missing acks, confirmations and refutations. Up to 32 events are kept for each of
   * the 256 most recently suspected members, even after they are removed. For the local member, the
   * history shows what it refuted.
   */
  public CompletableFuture<List<SuspicionEvent>> suspicionHistory(String name) {
    requireNonNull(name, "name");
    return driver
        .read(engine -> engine.suspicionHistory(name))
        .thenApply(
            history -> {
              Instant now = Instant.now();
              long nowNanos = System.nanoTime();
              return history.stream().map(entry -> entry.toEvent(now, nowNanos)).toList();
            });
  }

  /**
   * Leaves the cluster gracefully. The node {@linkplain ServiceRegistry#drainAll drains} the local
   * services, and peers then show this member as left, not failed. The future completes when the
   * leave has been broadcast (best effort). The node keeps responding and must still be closed.
   */
  public CompletableFuture<Void> leave() {
    return registry()
        .drainAll()
        .thenCompose(drained -> driver.command(new Command.Leave(), events::left))
        .thenCompose(left -> left);
  }

  /**
   * Announces that this member is about to {@link #abort} and to start again under its name. Peers
   * do not probe it until it is back or the grace period has passed, so its services stay in the
   * catalog. Serf and Consul members ignore the announcement. The future completes after three
   * gossip intervals, by which time the node has sent the broadcast.
   *
   * <p>This method is meant for an {@linkplain GossipConfig#agent agent}. The services of any other
   * node end with its process, so peers treat its stop as a crash despite the announcement.
   *
   * @param grace the grace period, from one second to one minute
   * @throws IllegalArgumentException if the grace period is out of range, or if the member's tags
   *     have no room for 14 more bytes
   */
  public CompletableFuture<Void> announceRestart(Duration grace) {
    Arguments.require(
        grace.toSeconds() >= 1 && grace.compareTo(RestartingPeers.GRACE_MAX) <= 0,
        "restart grace",
        grace,
        "be from 1s to 1m");
    Duration delay = config.tuning().gossipInterval().multipliedBy(3);
    return announcedTags
        .setRestarting(grace)
        .thenCompose(
            set -> SharedThreads.completeAfter(delay, new CompletableFuture<Void>(), null));
  }

  /**
   * Drains and leaves as {@link #leave} does, then calls {@link #abort}. If the node has peers,
   * this method blocks for a few seconds, and at most for {@link GossipConfig#leaveTimeout} in each
   * of the two steps. An interrupt during the call ends the wait. It is idempotent, and listeners
   * may call it.
   *
   * <p>After a leave, a restarted node rejoins only if it has seeds. If the seeds lead to no peer,
   * it tries the peers that it has stored.
   */
  @Override
  public void close() {
    offLoop(
        () -> {
          if (gossiping && !config.leaveTimeout().isZero()) {
            leaveAndWait();
          }
          abort();
        });
  }

  /**
   * Stops immediately (Serf: {@code Shutdown}). Unless {@link #leave} came first, peers treat this
   * as a crash, and declare the node dead if it does not restart in time. Idempotent. The node's
   * threads have ended when this method returns.
   */
  public void abort() {
    offLoop(
        () -> {
          addresses.close();
          catalog.close();
          links.close();
          driver.command(new Command.Stop(), () -> null);
          driver.close();
          events.close();
          store.close();
          sharedThreads.close();
        });
  }

  private void onNameLost(PeerAddress winner) {
    String reason = "the name \"" + config.name() + "\" belongs to the process at " + winner;
    LOG.error("{}: closing this node", reason);
    driver.stop(reason + "; this node is closed");
    abort();
  }

  private void leaveAndWait() {
    try {
      drainAndWait();
      driver.command(new Command.Leave(), () -> null);
      if (!events.awaitLeftOrClosed(config.leaveTimeout())) {
        LOG.warn(
            "{} did not finish its leave within {} ms; stopping, so peers may declare it dead",
            config.name(),
            config.leaveTimeout().toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void drainAndWait() throws InterruptedException {
    try {
      registry()
          .drainAll()
          .get(TimeUnit.NANOSECONDS.convert(config.leaveTimeout()), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("{} leaves before its drain is acknowledged", config.name(), e);
    }
  }

  /**
   * Runs a task on another thread if the caller is the event loop, which can wait neither for its
   * own broadcasts nor for its own end.
   */
  private void offLoop(Runnable task) {
    if (driver.isLoopThread()) {
      OwnedThreads.daemon("paceline-" + config.name() + "-closer", task).start();
    } else {
      Interrupts.setAside(task);
    }
  }
}
