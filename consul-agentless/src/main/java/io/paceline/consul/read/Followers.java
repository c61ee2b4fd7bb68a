package io.paceline.consul.read;

import static io.paceline.catalog.source.CatalogSource.ALL;
import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.source.ExpectedAnswer;
import io.paceline.concurrent.CoalescedTask;
import io.paceline.concurrent.LoggingScheduler;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.client.WireRequest;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.read.QueryFollower.State;
import io.paceline.ratelimit.Backoff;
import io.paceline.validation.Names;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blocking queries of a catalog (ADR 77). After every change, and once a second, it makes the
 * running queries match the clients' {@link Interest} and publishes what they know.
 *
 * <p>Each wanted service has a query of its own. One query for everything replaces them while a
 * client wants everything, or while there are too many.
 *
 * <p>Thread-safe; no method blocks. A dedicated thread starts and ends the queries.
 */
public final class Followers implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Followers.class);

  /** Each takes a connection. Four remain for the query for everything, and for aborted ones. */
  static final int SINGLES_MAX = WireRequest.Pool.WATCHES.connections() - 4;

  /** The idle time of a name that Consul does not have, while there are too many names. */
  private static final Duration ABSENT_IDLE = Duration.ofSeconds(30);

  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(250);
  private static final Duration BACKOFF_LONGEST = Duration.ofSeconds(30);

  private final ServerGroup servers;
  private final ConsulCatalogConfig config;
  private final SnapshotPublisher publisher;
  private final Interest interest;
  private final ServerMonitor monitor;
  private final QueryFollower.Context context;
  private final AtomicLong waitMillis;

  private final LoggingScheduler loop =
      new LoggingScheduler(new OwnedThreads("paceline-consul-catalog"));
  private final CoalescedTask update =
      new CoalescedTask("Consul's catalog", () -> this.update.call(this::reconcile), loop);
  private final Consumer<ExpectedAnswer> onFirstLookup = this::expect;

  /** Whether the query for everything is wanted and published, so that no lookup has to wait. */
  private volatile boolean showsAll;

  private volatile boolean closed;

  // guarded by this
  private final Map<String, QueryFollower> running = new HashMap<>();
  private boolean wasInContact;
  private boolean started; // whether the configured services have arrived

  private Followers(ServerGroup servers, ConsulCatalogConfig config, SnapshotPublisher publisher) {
    loop.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // after close()
    this.servers = servers;
    this.config = config;
    this.publisher = publisher;
    this.interest = new Interest(config.idle(), servers::nanoTime);
    this.monitor = new ServerMonitor(servers, config.maxStale(), update::wake);
    this.context =
        new QueryFollower.Context(
            servers, monitor, new ReconnectJitter(servers.random()), update::wake);
    this.waitMillis = new AtomicLong(servers.config().blockingQueryWait().toMillis());
  }

  /** Starts following the configured services. */
  public static Followers start(
      ServerGroup servers, ConsulCatalogConfig config, SnapshotPublisher publisher) {
    Followers followers = new Followers(servers, config, publisher);
    followers.configured().forEach(followers.interest::onWatch);
    followers.monitor.start();
    var unused =
        followers.loop.scheduleWithFixedDelay(
            followers.update::wake, 0, TICK.toNanos(), TimeUnit.NANOSECONDS);
    return followers;
  }

  private List<String> configured() {
    return config.followAll()
        ? List.of(ALL)
        : config.services().stream().map(Names::lowerCase).toList();
  }

  /** Follows a service for the idle time, and returns whether its first response is pending. */
  public boolean request(String service) {
    ExpectedAnswer first = interest.onLookup(Names.lowerCase(service), onFirstLookup);
    return first.isPending() && !showsAll && !closed;
  }

  private void expect(ExpectedAnswer first) {
    if (showsAll) {
      first.settle(); // a later lookup may find it when showsAll is false again
    } else {
      update.wake();
    }
  }

  /** Follows a service until the subscription is closed. */
  public Subscription retain(String service) {
    String name = Names.lowerCase(service);
    interest.onWatch(name);
    update.wake();
    AtomicBoolean open = new AtomicBoolean(true);
    return () -> {
      if (open.getAndSet(false)) {
        interest.onUnwatch(name);
        update.wake();
      }
    };
  }

  private synchronized void reconcile() {
    if (closed) {
      return;
    }
    followMonitor();
    Set<String> wanted = wanted();
    Map<String, State> states = new HashMap<>();
    running.forEach((name, follower) -> states.put(name, follower.state()));
    endUnwanted(wanted, states);
    startWanted(wanted, states);

    State all = states.get(ALL);
    if (all != null && all.result() != null) {
      publisher.showAll(all.result(), all.freshness(), sourceFreshness(states));
      showsAll = wanted.contains(ALL);
    } else {
      publisher.show(states, sourceFreshness(states));
    }
    settleFirstResponses(states);
  }

  private void followMonitor() {
    boolean inContact = monitor.isInContact();
    running.values().forEach(QueryFollower::leaveReplacedServer);
    if (inContact && !wasInContact) {
      running.values().forEach(QueryFollower::retryNow);
    }
    wasInContact = inContact;
  }

  /** What expired now could not be read again, so it is kept. */
  private Stream<String> keptDuringOutage() {
    return monitor.isOutage()
        ? running.keySet().stream().filter(this::hasInstances)
        : Stream.empty();
  }

  private boolean hasInstances(String name) {
    return name.equals(ALL) ? showsAll : !publisher.current().service(name).isEmpty();
  }

  private Set<String> wanted() {
    if (needsAll(interest.names())) {
      // Typing errors and search domains must not add up to the query for everything.
      CatalogSnapshot shown = publisher.current();
      interest.forget(name -> !name.equals(ALL) && shown.service(name).isAbsent(), ABSENT_IDLE);
    }
    Set<String> names = interest.names();
    keptDuringOutage().forEach(names::add);
    if (showsAll && !names.contains(ALL)) {
      // From here on lookups wait. Those that did not are in the names that are read next.
      showsAll = false;
      names.addAll(interest.names());
    }
    if (needsAll(names)) {
      if (names.add(ALL) && !running.containsKey(ALL)) {
        log.warn(
            "following all of Consul's catalog, which costs the servers more: {}",
            names.stream().allMatch(OneService::canRead)
                ? "more than " + SINGLES_MAX + " services are in use"
                : "a service in use has a name that does not fit in a URL");
      }
      // Counts as a lookup, so that a number near the limit does not switch back and forth.
      var unused = interest.onLookup(ALL, onFirstLookup);
    }
    return names;
  }

  /** Whether these services cannot have a query each. */
  private static boolean needsAll(Set<String> names) {
    return names.size() - (names.contains(ALL) ? 1 : 0) > SINGLES_MAX
        || !names.stream().allMatch(OneService::canRead);
  }

  /** A query ends only when its successors can answer, so that no wanted service is forgotten. */
  private void endUnwanted(Set<String> wanted, Map<String, State> states) {
    boolean singlesReplaced = wanted.contains(ALL) && hasResult(states, ALL);
    boolean allNeeded =
        wanted.contains(ALL)
            || (hasResult(states, ALL)
                && !wanted.stream().allMatch(name -> replacesAll(states, name)));
    for (String name : List.copyOf(running.keySet())) {
      if (name.equals(ALL) ? !allNeeded : singlesReplaced || !wanted.contains(name)) {
        requireNonNull(running.remove(name)).close();
        states.remove(name);
      }
    }
  }

  private boolean replacesAll(Map<String, State> states, String name) {
    return hasResult(states, name) || (isSettled(states, name) && monitor.isInContact());
  }

  private void startWanted(Set<String> wanted, Map<String, State> states) {
    if (wanted.contains(ALL)) {
      states.computeIfAbsent(ALL, name -> follow(name, new AllServices(servers)));
      if (config.followAll() || hasResult(states, ALL)) {
        return;
      }
    }
    for (String name : wanted) {
      int singles = running.size() - (running.containsKey(ALL) ? 1 : 0);
      if (singles < SINGLES_MAX && !running.containsKey(name) && OneService.canRead(name)) {
        states.put(name, follow(name, new OneService(name, servers)));
      }
    }
  }

  private State follow(String name, CatalogPart part) {
    Backoff backoff = Backoff.withFullJitter(BACKOFF_FIRST, BACKOFF_LONGEST, servers.random());
    BlockingQuery query =
        new BlockingQuery(
            part.path(), config, servers.config(), waitMillis, backoff, servers.nanoTime());
    QueryFollower follower = new QueryFollower(context, part, query).start();
    running.put(name, follower);
    return follower.state();
  }

  private void settleFirstResponses(Map<String, State> states) {
    // One failure is no reason to give up: the query is repeated at another server.
    boolean outage = monitor.isOutage();
    boolean anySettled = false;
    for (Map.Entry<String, ExpectedAnswer> first : interest.firstResponses().entrySet()) {
      String name = first.getKey();
      boolean failed = isSettled(states, name) || isSettled(states, ALL);
      if (hasResult(states, name) || showsAll || (failed && outage)) {
        anySettled |= first.getValue().settle();
      }
    }
    if (anySettled) {
      publisher.published().notifyListeners();
    }
  }

  private Freshness sourceFreshness(Map<String, State> states) {
    LeaderContact contact = monitor.contact();
    started |=
        hasResult(states, ALL) || configured().stream().allMatch(name -> hasResult(states, name));
    return contact == null || !started
        ? Cause.UNAVAILABLE.unknown(LeaderContact.NO_RESPONSE)
        : monitor.corrected(
            contact.freshness(servers.nanoTime(), config.maxStale(), LeaderContact.NO_RESPONSE));
  }

  private static boolean hasResult(Map<String, State> states, String name) {
    State state = states.get(name);
    return state != null && state.result() != null;
  }

  private static boolean isSettled(Map<String, State> states, String name) {
    State state = states.get(name);
    return state != null && state.isSettled();
  }

  /** Ends all queries. What was published stays. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    monitor.close();
    running.values().forEach(QueryFollower::close);
    loop.shutdownNow();
  }
}
