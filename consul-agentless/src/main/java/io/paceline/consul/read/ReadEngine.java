package io.paceline.consul.read;

import static io.paceline.consul.read.Interest.ALL;
import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.source.MemorySource;
import io.paceline.common.ratelimit.Backoff;
import io.paceline.consul.client.Alarm;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.client.ServerKind;
import io.paceline.consul.client.WatchScheduler;
import io.paceline.consul.read.CatalogPart.Result;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.consul.settings.ConsulCatalogConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a copy of the part of Consul's catalog that the clients use (rule A3).
 *
 * <p>Each service in the clients' {@link Interest} has a {@link QueryFollower}. While a client
 * needs the service and node lists, a single full-catalog query replaces the per-service queries.
 * The {@link ServerMonitor} selects the server and finds out how current it is, and the {@link
 * WatchScheduler} shares the connections. A result goes to the {@link SnapshotPublisher} as soon as
 * the {@link SessionWatch} knows whether the owners of its instances are still running.
 *
 * <p>A response causes work only for its own query. Once a second, the engine also ends the queries
 * that have become idle and updates the freshness of the results. The engine has no clock or thread
 * of its own, and is confined to the thread of a {@code ConsulDriver}.
 */
final class ReadEngine {
  /**
   * How long a nonexistent service stays watched after its last lookup, once some services have to
   * be polled.
   */
  private static final Duration ABSENT_IDLE = Duration.ofSeconds(30);

  private static final Duration TICK_MAX = Duration.ofSeconds(1);
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(250);
  private static final Duration BACKOFF_LONGEST = Duration.ofSeconds(30);

  /**
   * The longest backoff for reads from an agent. It is short, because an agent fails the read of an
   * unknown service, and that service may come back at any time.
   */
  private static final Duration AGENT_BACKOFF_LONGEST = Duration.ofSeconds(1);

  private final ServerGroup servers;
  private final ConsulCatalogConfig config;
  private final Interest interest;
  private final MemorySource published;
  private final ServerMonitor monitor;
  private final CatchUpCheck catchUp;
  private final SessionWatch sessions;
  private final SnapshotPublisher publisher;
  private final QueryFollower.Context context;
  private final Alarm tick;
  private final Alarm update;
  private final Map<String, QueryFollower> running = new LinkedHashMap<>();
  private final Set<String> withNewVerdict = new TreeSet<>();
  private ConsulAddress server;
  private boolean wasInContact;
  private boolean everythingWanted;
  private boolean started; // with followAll, false until the whole catalog has loaded

  /** Creates the engine, and starts it. */
  ReadEngine(
      ServerGroup servers, ConsulCatalogConfig config, Interest interest, MemorySource published) {
    this.servers = servers;
    this.config = config;
    this.interest = interest;
    this.published = published;
    this.tick = new Alarm(servers.driver(), this::onTick);
    this.update = new Alarm(servers.driver(), this::update);
    this.monitor = new ServerMonitor(servers, config.maxStale(), this::onProbed);
    this.catchUp = new CatchUpCheck(servers, monitor);
    this.sessions = new SessionWatch(servers, monitor, catchUp, this::onVerdict);
    this.publisher = new SnapshotPublisher(servers, published, sessions::corrected);
    this.context =
        new QueryFollower.Context(
            servers.kind(),
            servers.driver(),
            monitor,
            catchUp,
            new ReconnectJitter(servers.random()));
    this.server = monitor.server();
    if (config.followAll()) {
      interest.onWatch(ALL);
    }
    monitor.probe();
    tick.set(0);
  }

  /** Starts following a name that a client has just asked for, unless it is followed already. */
  void onWanted(String name) {
    if (!running.containsKey(name) && !isCovered(name)) {
      update.setNoLaterThan(0);
    } else if (settle(name)) {
      published.notifyListeners();
    }
  }

  /** Reads a polled service soon, because it is about to change. */
  void onChangeExpected(String name) {
    servers.watches().expectChange(partFor(name).path());
  }

  void overlay(@Nullable OwnInstances own) {
    publisher.overlay(own);
    publish();
  }

  ConsulAddress server() {
    return monitor.server();
  }

  SessionWatch sessions() {
    return sessions;
  }

  SnapshotPublisher publisher() {
    return publisher;
  }

  private void onTick() {
    Duration length = Collections.min(List.of(TICK_MAX, monitor.interval()));
    tick.set(length.toNanos());
    update();
  }

  private void onProbed() {
    followSelectedServer();
    catchUp.onProbed();
    LeaderContact probed = monitor.contact();
    if (probed != null && monitor.isInContact()) {
      servers.watches().onProbe(probed.server(), probed.index(), monitor.interval());
    }
    for (QueryFollower query : running.values()) {
      if (probed != null) {
        query.onProbe(probed);
      }
      if (monitor.isInContact()) {
        query.onServerResponds(/* afterOutage= */ !wasInContact);
      }
    }
    wasInContact = monitor.isInContact();
    sessions.onProbed();
    update();
  }

  private void followSelectedServer() {
    if (!server.equals(monitor.server())) {
      server = monitor.server();
      running.values().forEach(QueryFollower::leaveServer);
    }
  }

  private void onVerdict(String query) {
    withNewVerdict.add(query);
    update.setNoLaterThan(0);
  }

  private void onResponse(String name, QueryFollower query) {
    followSelectedServer();
    boolean first = publisher.result(name) == null;
    show(name, query);
    if (name.equals(ALL)) {
      update(); // it may replace other queries
      return;
    }
    if (first && running.containsKey(ALL)) {
      update.setNoLaterThan(0); // the full-catalog query may no longer be needed
    }
    publish();
    if (settle(name)) {
      published.notifyListeners();
    }
  }

  /** Starts and stops queries to match the services in use, and publishes their results. */
  private void update() {
    update.cancel();
    running.forEach(this::show);
    withNewVerdict.forEach(publisher::refresh);
    withNewVerdict.clear();
    Set<String> wanted = wanted();
    Set<String> needed = neededQueries(wanted);
    for (String name : List.copyOf(running.keySet())) {
      if (!needed.contains(name)) {
        end(name);
      }
    }
    for (String name : needed) {
      if (!running.containsKey(name)) {
        follow(name);
      }
    }
    publish();
    boolean anySettled = false;
    for (String name : wanted) {
      anySettled |= settle(name);
    }
    if (anySettled) {
      published.notifyListeners();
    }
  }

  private Set<String> wanted() {
    if (running.size() >= ClientConfig.WATCHES_MAX) {
      // Typos and search-domain lookups must not take connections away from real services.
      CatalogSnapshot shown = published.snapshot();
      interest.forget(name -> !name.equals(ALL) && shown.service(name).isAbsent(), ABSENT_IDLE);
    }
    Set<String> names = interest.names();
    if (monitor.isOutage()) { // a service that expired now could not be read again
      running.keySet().stream().filter(this::hasInstances).forEach(names::add);
    }
    everythingWanted = names.contains(ALL);
    return names;
  }

  private boolean hasInstances(String name) {
    Result result = publisher.result(name);
    return result != null && !result.entries().isEmpty();
  }

  /**
   * Returns the queries that must run. The full-catalog query ends only when the queries that
   * replace it have results, so that no wanted service becomes unknown.
   */
  private Set<String> neededQueries(Set<String> wanted) {
    Set<String> needed = new LinkedHashSet<>(wanted);
    boolean awaitsEverything = config.followAll() && !hasResult(ALL);
    needed.removeIf(name -> !name.equals(ALL) && (awaitsEverything || isCovered(name)));
    if (hasResult(ALL) && !wanted.stream().allMatch(this::canReplaceEverything)) {
      needed.add(ALL);
    }
    return needed;
  }

  /**
   * Returns whether the full-catalog query can replace a service's own query. It cannot if ACLs may
   * have hidden the service, or if only the full-catalog query is failing.
   */
  private boolean isCovered(String name) {
    QueryFollower all = running.get(ALL);
    return everythingWanted
        && all != null
        && publisher.everythingCovers(name)
        && !(all.isFailing() && monitor.isInContact() && !all.freshness().isCurrent());
  }

  private boolean canReplaceEverything(String name) {
    return hasResult(name) || (isFailing(name) && monitor.isInContact());
  }

  private void follow(String name) {
    CatalogPart part = partFor(name);
    Duration longest = servers.kind() == ServerKind.AGENT ? AGENT_BACKOFF_LONGEST : BACKOFF_LONGEST;
    Backoff backoff = Backoff.withFullJitter(BACKOFF_FIRST, longest, servers.random());
    BlockingQuery rules =
        new BlockingQuery(
            servers.kind(),
            part.path(),
            config,
            servers.config(),
            servers::blockingWait,
            backoff,
            servers.nanoTime());
    QueryFollower query =
        new QueryFollower(context, part, rules, changed -> onResponse(name, changed));
    running.put(name, query);
    query.start();
    show(name, query);
  }

  private CatalogPart partFor(String name) {
    if (servers.kind() == ServerKind.AGENT) {
      return new AgentPart(name, Long.toHexString(servers.random().nextLong()), servers);
    }
    return name.equals(ALL) ? new AllServices(servers) : new OneService(name, servers);
  }

  private void end(String name) {
    QueryFollower query = requireNonNull(running.remove(name));
    query.close();
    sessions.track(name, List.of(), /* resultIndex= */ 0);
    publisher.forget(name);
    if (name.equals(ALL)) {
      running.forEach(this::show);
    }
  }

  @SuppressWarnings("ReferenceEquality") // each response is a new object
  private void show(String name, QueryFollower query) {
    Result result = query.result();
    if (result == null && hasResult(ALL)) {
      publisher.forget(name);
    } else if (result == null
        || result == publisher.result(name)
        || sessions.track(name, result.entries(), result.headers().index().orElse(0))) {
      publisher.show(name, result, query.freshness());
    }
  }

  /**
   * Releases the lookups waiting for a name, once its result has arrived or is unlikely to arrive.
   */
  private boolean settle(String name) {
    return (hasResult(name) || isCovered(name) || isUnavailable(name)) && interest.settle(name);
  }

  private boolean isUnavailable(String name) {
    QueryFollower query = running.getOrDefault(name, running.get(ALL));
    // Keep waiting after one failure: the query is retried, on another server if possible.
    int retries = monitor.isOutage() ? 0 : servers.addresses().size();
    return monitor.isUnreachable() || (query != null && query.hasFailed(retries));
  }

  private void publish() {
    started = started || hasResult(ALL) || !config.followAll();
    LeaderContact contact = monitor.contact();
    ServerKind kind = servers.kind();
    if (contact == null || !started) {
      Cause cause = monitor.isOutage() ? Cause.UNAVAILABLE : Cause.NOT_LOADED;
      publisher.publish(cause.unknown(monitor.detailedFailureReason()));
    } else {
      publisher.publish(
          monitor.corrected(
              contact.freshness(
                  servers.nanoTime(), config.maxStale(), kind, monitor.failureReason())));
    }
  }

  private boolean hasResult(String name) {
    return publisher.result(name) != null;
  }

  private boolean isFailing(String name) {
    QueryFollower query = running.get(name);
    return query != null && query.isFailing();
  }

  /** Cancels all requests and timers. The last snapshot stays readable. */
  void close() {
    running.values().forEach(QueryFollower::close);
    servers.watches().onCatalogClosed();
    sessions.close();
    catchUp.close();
    monitor.close();
    tick.cancel();
    update.cancel();
  }
}
