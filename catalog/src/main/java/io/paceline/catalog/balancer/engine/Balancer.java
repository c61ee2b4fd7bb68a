package io.paceline.catalog.balancer.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.ChooserListener;
import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.NoInstanceException.Reason;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.Strategy;
import io.paceline.catalog.balancer.eligibility.SelectionContext;
import io.paceline.catalog.balancer.eligibility.SelectionPolicy;
import io.paceline.catalog.balancer.eligibility.Selector;
import io.paceline.catalog.balancer.eligibility.Shares;
import io.paceline.catalog.balancer.engine.InstanceLoad.Identity;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.snapshot.Failover;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.catalog.source.RoundTrips;
import io.paceline.common.concurrent.Futures;
import io.paceline.common.hash.StableHash;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of a {@link ServiceChooser}, whose Javadoc has the rules. The adapters use it
 * directly: they {@linkplain #choose() choose} an instance, and report each {@link CallAttempt}.
 *
 * <p>While the service's view is unchanged, a choice without a {@link Routing} costs a few reads
 * and allocates nothing. Thread-safe.
 */
public final class Balancer {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceChooser.class);

  /** The values of a {@link ServiceChooser.Builder}. */
  public record Settings(
      Strategy strategy,
      SelectionPolicy policy,
      Predicate<? super ServiceEntry> filter,
      IntFunction<CallOutcome> httpOutcomes,
      boolean ejection,
      @Nullable Duration probeTimeout,
      List<ChooserListener> listeners,
      String caller,
      String zone,
      InstantSource clock,
      LongSupplier nanoTime) {
    private SelectionContext context(RoundTrips estimates) {
      return SelectionContext.builder(clock.instant())
          .caller(caller)
          .zone(zone)
          .roundTrips(estimates)
          .build();
    }
  }

  /**
   * The state derived from one view; replaced as a whole.
   *
   * @param version of the snapshot
   * @param anywhere the freshness of all sources that could have the service
   * @param origin of the selected instances; null if there are none
   * @param isKept whether they are from an earlier view. Each snapshot may then show a crash
   * @param unfiltered the candidates for a call without a filter
   */
  private record State(
      long version,
      ServiceView view,
      Freshness anywhere,
      @Nullable Origin origin,
      boolean isKept,
      Candidates unfiltered,
      Observed observed) {}

  /** A selection, with its instances in the same order. */
  private record Candidates(Selection selection, List<Chosen> chosen) implements Loads {
    @Override
    public double cost(int index, long nowNanos) {
      return chosen.get(index).load().cost(nowNanos);
    }
  }

  /**
   * A view's instances with their loads, and their ejections at one moment.
   *
   * @param all one for each entry of the view, in the same order
   * @param ejectionChanges the chooser's count at that moment
   * @param validNanos the time until the first ejected instance returns; 0 if none is ejected
   * @param isOverloaded whether the service was overloaded at that moment
   */
  private record Observed(
      List<Chosen> all,
      Map<Identity, InstanceLoad> ejected,
      long ejectionChanges,
      long atNanos,
      long validNanos,
      boolean isOverloaded) {

    boolean isEjected(ServiceEntry entry) {
      return !ejected.isEmpty() && ejected.containsKey(Identity.of(entry));
    }

    /** The near and the far instances are each in the view's order, so this takes two passes. */
    @SuppressWarnings("ReferenceEquality") // a selection consists of the view's own entries
    Candidates candidates(Selection selection) {
      List<Chosen> chosen = new ArrayList<>(selection.size());
      for (int pass = 0; pass < 2; pass++) {
        for (int i = 0; i < all.size() && chosen.size() < selection.size(); i++) {
          if (all.get(i).entry() == selection.entries().get(chosen.size())) {
            chosen.add(all.get(i));
          }
        }
      }
      return new Candidates(selection, chosen);
    }

    boolean isEjectedAsUnreachable(ServiceEntry entry) {
      InstanceLoad load = ejected.get(Identity.of(entry));
      return load != null && load.isUnreachable();
    }
  }

  /**
   * A view and its source.
   *
   * @param datacenter the linked one; null for the local catalog
   */
  private record Origin(@Nullable String datacenter, ServiceView view) {
    /**
     * Returns whether the source has lost the service. Another source's outage keeps no instance.
     */
    boolean isUnknownIn(CatalogSnapshot snapshot) {
      if (datacenter == null) {
        return snapshot.service(view.service()).isUnknown();
      }
      return snapshot
          .remote(datacenter)
          .map(remote -> remote.catalog().service(view.service()).isUnknown())
          .orElse(!snapshot.remotesFreshness().isCurrent());
    }

    /**
     * Removes the instances of crashed members. A crash makes a service unknown too, but those
     * instances must not be kept.
     */
    Origin withoutCrashed(CatalogSnapshot snapshot) {
      if (datacenter != null) {
        return this;
      }
      List<ServiceEntry> others =
          view.select(entry -> !MemberNode.hasCrashed(entry.node(), snapshot));
      return new Origin(null, ServiceView.of(view.service(), others, view.freshness()));
    }
  }

  /**
   * The result of the failover rule for the snapshot of a version.
   *
   * @param remote null if the local datacenter is preferred
   */
  private record Routed(long version, @Nullable Origin remote, Freshness anywhere) {}

  private static volatile @Nullable Function<ServiceChooser, Balancer> accessor;

  private final CatalogFront catalog;
  private final String service;
  private final Settings settings;
  private final SelectionPolicy policy;
  private final Picker picker;
  private final RetryBudget retryBudget;
  private final ServiceBaseline baseline;
  private final AtomicLong turn;
  private final AtomicLong filteredCalls;
  private final AtomicLong ejectionChanges = new AtomicLong();

  private volatile @Nullable State state;
  private volatile @Nullable Routed routed;

  /** Creates a balancer, and asks the catalog for its service. */
  public Balancer(CatalogFront catalog, String service, Settings settings) {
    this.catalog = catalog;
    this.service = service;
    this.settings = settings;
    this.policy = settings.policy;
    this.picker = Picker.of(settings.strategy);
    long now = settings.nanoTime.getAsLong();
    this.retryBudget = new RetryBudget(service, now);
    this.baseline = new ServiceBaseline(now);
    // Callers that start together must not all begin with the same instance.
    this.turn = new AtomicLong(StableHash.mix(StableHash.of(settings.caller) + now) >>> 32);
    this.filteredCalls = new AtomicLong(turn.get());
    catalog.load(service);
  }

  /**
   * Lets {@link #of} read a chooser's private field. {@link ServiceChooser} calls this when it is
   * initialized, so that it needs no public method with an internal type.
   */
  public static void setAccessor(Function<ServiceChooser, Balancer> value) {
    accessor = value;
  }

  /** Returns the implementation of a chooser. */
  public static Balancer of(ServiceChooser chooser) {
    return requireNonNull(accessor).apply(chooser);
  }

  /** Returns the catalog that the instances come from. */
  public CatalogFront catalog() {
    return catalog;
  }

  /** Returns the name of the service. */
  public String service() {
    return service;
  }

  /** Makes a blocking call; see {@link ServiceChooser#call(ServiceChooser.Call)}. */
  public <T extends @Nullable Object> T call(
      Routing routing, ServiceChooser.Call<T> call, Function<? super T, CallOutcome> outcome)
      throws IOException, InterruptedException {
    requireNonNull(call, "call");
    requireNonNull(outcome, "outcome");
    if (selection().isEmpty()) {
      awaitLoad();
    }
    CallAttempt next = choose(routing).orElseThrow(() -> noInstance(routing)).begin();
    while (true) {
      try (CallAttempt attempt = next) {
        try {
          attempt.handOver();
          T response = call.send(attempt.entry());
          attempt.end(outcome.apply(response));
          return response;
        } catch (IOException e) {
          if (Thread.currentThread().isInterrupted()) {
            throw e;
          }
          attempt.fail(e);
          next = attempt.retry().orElseThrow(() -> e);
        }
      }
    }
  }

  /** See {@link ServiceChooser#callAsync}. */
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Routing routing,
      Function<ServiceEntry, ? extends CompletionStage<T>> call,
      Function<? super T, CallOutcome> outcome) {
    return new AsyncCall<T>(requireNonNull(call, "call"), requireNonNull(outcome, "outcome"))
        .start(this, requireNonNull(routing, "routing"));
  }

  /** Completes at once, unless there is no instance and the catalog expects an answer. */
  public CompletableFuture<Void> loaded() {
    return selection().isEmpty() ? catalog.load(service) : Futures.DONE;
  }

  private void awaitLoad() throws IOException, InterruptedException {
    try {
      catalog.load(service).get();
    } catch (ExecutionException e) {
      throw new IOException("could not load " + service, e.getCause());
    }
  }

  /**
   * Chooses an instance for the next request. The result is empty if none is eligible or known; see
   * {@link Selection#isUnknown}.
   */
  public Optional<Chosen> choose() {
    return choose(Routing.DEFAULT);
  }

  /** Like {@link #choose()}, for a call with a hash key or a filter. Its retries keep them. */
  public Optional<Chosen> choose(Routing routing) {
    Candidates all = candidates(state(), routing);
    if (all.selection.isEmpty()) {
      return Optional.empty();
    }
    return all.chosen.get(pick(all.selection.shares(), all, routing)).with(routing).present;
  }

  /**
   * Like {@link #choose(Routing)}, among the selected instances that the caller can use at this
   * moment, such as those that it is connected to.
   */
  public Optional<Chosen> choose(Routing routing, Predicate<? super ServiceEntry> isUsable) {
    Candidates all = candidates(state(), routing);
    if (all.selection.isEmpty()) {
      return Optional.empty();
    }
    Shares shares = all.selection.shares();
    Loads ifUsable =
        (i, nanos) ->
            isUsable.test(all.chosen.get(i).entry())
                ? all.cost(i, nanos)
                : Double.POSITIVE_INFINITY;
    Chosen first = all.chosen.get(pick(shares, ifUsable, routing));
    if (isUsable.test(first.entry())) {
      return first.with(routing).present;
    }
    // The pick ignored the loads, or no instance is usable.
    int[] usable =
        IntStream.range(0, all.chosen.size())
            .filter(i -> isUsable.test(all.chosen.get(i).entry()))
            .toArray();
    if (usable.length == 0) {
      return Optional.empty();
    }
    int index = pick(shares.only(usable), (i, nanos) -> all.cost(usable[i], nanos), routing);
    return all.chosen.get(usable[index]).with(routing).present;
  }

  private int pick(Shares shares, Loads loads, Routing routing) {
    if (routing.hasKey()) {
      return shares.rendezvous(StableHash.of(routing.key()));
    }
    // If calls with different filters alternated on one counter, each would skip some instances.
    AtomicLong turns =
        routing.hasFilter()
            ? new AtomicLong(StableHash.mix(filteredCalls.getAndIncrement()) >>> 32)
            : turn;
    return picker.choose(shares, turns, loads, settings.nanoTime.getAsLong());
  }

  /** A call's filter needs a selection of its own, because it applies before zones and subsets. */
  private Candidates candidates(State now, Routing routing) {
    Origin origin = now.origin;
    if (!routing.hasFilter() || origin == null) {
      return now.unfiltered;
    }
    Predicate<ServiceEntry> allowed = routing.required().orElse(Failover.ANY).and(settings.filter);
    if (routing.preferred().isPresent()) {
      Selection preferred = select(origin, allowed.and(routing.preferred().get()), now.observed);
      // A selection has ejected or draining instances only as a last resort.
      if (preferred.entries().stream()
          .anyMatch(it -> !now.observed.isEjected(it) && it.instance().drainingUntil().isEmpty())) {
        return now.observed.candidates(preferred);
      }
    }
    return now.observed.candidates(select(origin, allowed, now.observed));
  }

  /** Returns the error for a call that got no instance. It says why. */
  public NoInstanceException noInstance() {
    return noInstance(Routing.DEFAULT);
  }

  /** Like {@link #noInstance()}, for a call with the given routing. */
  public NoInstanceException noInstance(Routing routing) {
    State now = state();
    if (!now.anywhere.isCurrent()) {
      return new NoInstanceException(
          Reason.UNKNOWN,
          "the instances of " + service + " are not known: " + now.anywhere.reason());
    }
    if (now.view.isEmpty()) {
      return new NoInstanceException(Reason.ABSENT, "the catalog has no service " + service);
    }
    String filter = routing.required().isEmpty() ? "" : " that matches the call's filter";
    return new NoInstanceException(
        Reason.NONE_ELIGIBLE,
        "the catalog has no healthy instance of %s%s (%s registered)"
            .formatted(service, filter, now.view.entries().size()));
  }

  /** See {@link ServiceChooser#await}. */
  public ServiceEntry await(Duration timeout) throws InterruptedException, TimeoutException {
    Optional<Chosen> chosen = choose();
    if (chosen.isPresent()) {
      return chosen.get().entry();
    }
    long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    Semaphore changes = new Semaphore(0);
    Subscription watch = catalog.watch(service, event -> changes.release());
    try (watch) {
      while (chosen.isEmpty()) {
        long nanos = deadline - System.nanoTime();
        if (nanos <= 0) {
          throw new TimeoutException(
              noInstance().getMessage() + " (waited " + timeout.toMillis() + " ms)");
        }
        // The end of a drain and the close of the catalog come without an event.
        changes.tryAcquire(
            Math.min(nanos, TimeUnit.MILLISECONDS.toNanos(100)), TimeUnit.NANOSECONDS);
        chosen = choose();
      }
      return chosen.get().entry();
    }
  }

  /**
   * Returns the currently eligible instances that are not ejected, their shares and their
   * freshness.
   */
  public Selection selection() {
    return state().unfiltered.selection;
  }

  /** Like {@link #selection()}, for a call with the given routing. */
  public Selection selection(Routing routing) {
    return candidates(state(), routing).selection;
  }

  /** Returns whether this chooser has ejected the instance, because calls to it failed. */
  public boolean isEjected(ServiceEntry entry) {
    return state().observed.isEjected(entry);
  }

  /**
   * Returns how long a host may take to accept a connection before it counts as silent; zero if
   * hosts are not probed. The local default is the Connection Attempt Delay of RFC 8305. A linked
   * datacenter may be on another continent.
   */
  Duration probeTimeout(ServiceEntry entry) {
    if (settings.probeTimeout != null) {
      return settings.probeTimeout;
    }
    boolean isRemote = catalog.snapshot().remote(entry.node().datacenter()).isPresent();
    return Duration.ofMillis(isRemote ? 1_000 : 250);
  }

  CallAttempt begin(Chosen chosen) {
    long now = settings.nanoTime.getAsLong();
    retryBudget.deposit(now);
    return new CallAttempt(chosen, now, null);
  }

  Optional<CallAttempt> retry(CallAttempt failed, Routing routing) {
    long now = settings.nanoTime.getAsLong();
    Chosen next;
    try {
      next = choose(routing, entry -> !failed.hasTried(entry)).orElse(null);
    } catch (IllegalStateException closed) {
      return Optional.empty(); // the call ends with its own failure
    }
    if (next == null) {
      return Optional.empty();
    }
    if (!retryBudget.tryWithdraw(now)) {
      tell(listener -> listener.onRetryBudgetExhausted(failed.entry()));
      return Optional.empty();
    }
    tell(listener -> listener.onRetry(failed.entry(), next.entry()));
    return Optional.of(new CallAttempt(next, now, failed));
  }

  CallOutcome outcomeOf(int httpStatus) {
    CallOutcome outcome = settings.httpOutcomes.apply(httpStatus);
    return outcome.isResponse() ? outcome : CallOutcome.SERVER_ERROR;
  }

  void onEnd(Chosen chosen, long attempt, long beganNanos, CallOutcome outcome) {
    long now = settings.nanoTime.getAsLong();
    Ejection.Change change = chosen.load().end(attempt, outcome, beganNanos, now);
    if (change == Ejection.Change.RETURNED) {
      // All were ejected, so the fault was probably a shared one. This one must not get all calls.
      peersOf(chosen).forEach(peer -> peer.load().readmit(now));
    }
    if (change != Ejection.Change.NONE) {
      ejectionChanges.incrementAndGet();
    }
    if (change == Ejection.Change.EJECTED) {
      ServiceEntry entry = chosen.entry();
      Duration duration = Duration.ofNanos(chosen.load().ejectionLeftNanos(now));
      LOG.info(
          "ejected instance {}/{} of {} for {} s: {}",
          entry.node().name(),
          entry.instance().id(),
          service,
          duration.toSeconds(),
          outcome);
      tell(listener -> listener.onEjection(entry, outcome, duration));
    }
    if (outcome == CallOutcome.CONNECT_FAILURE || outcome == CallOutcome.NO_RESPONSE) {
      catalog.source().requestProbe(chosen.entry());
    }
  }

  /** Returns the instances that this one was chosen among, while all of them were ejected. */
  private List<Chosen> peersOf(Chosen chosen) {
    State last = requireNonNull(state);
    Routing routing = chosen.routing();
    return routing.required().isEmpty()
        ? last.unfiltered.chosen
        : last.observed.all.stream()
            .filter(it -> routing.required().get().test(it.entry()))
            .toList();
  }

  private void tell(Consumer<ChooserListener> event) {
    for (ChooserListener listener : settings.listeners) {
      try {
        event.accept(listener);
      } catch (RuntimeException e) {
        LOG.warn("a listener of the chooser for {} failed; the call continues", service, e);
      }
    }
  }

  private State state() {
    // A source stops following a service that is not requested.
    CatalogSnapshot snapshot = catalog.snapshotFor(service);
    ServiceView local = snapshot.service(service);
    boolean alone = snapshot.remotes().isEmpty() && snapshot.remotesFreshness().isCurrent();
    Routed route = alone ? null : route(snapshot);
    Origin remote = route == null ? null : route.remote;
    ServiceView view = remote == null ? local : remote.view;
    Freshness anywhere = route == null ? local.freshness() : route.anywhere;
    State last = state;
    if (last != null && isCurrent(last, view, anywhere, snapshot)) {
      return last;
    }
    return renew(remote == null ? new Origin(null, local) : remote, anywhere, snapshot);
  }

  private Routed route(CatalogSnapshot snapshot) {
    Routed last = routed;
    if (last == null || last.version != snapshot.version()) {
      Predicate<ServiceEntry> wanted =
          ServiceFilter.atLeast(policy.worstHealth()).and(settings.filter);
      RemoteDatacenter target =
          Failover.target(
              snapshot.service(service).entries(),
              snapshot.failoverOrder(service),
              service,
              wanted);
      Origin remote =
          target == null ? null : new Origin(target.name(), target.catalog().service(service));
      last = new Routed(snapshot.version(), remote, snapshot.freshness(service));
      routed = last;
    }
    return last;
  }

  /** Each lookup of a missing service returns a new empty view. */
  @SuppressWarnings("ReferenceEquality") // a view is replaced only when something changed
  private boolean isCurrent(
      State last, ServiceView view, Freshness anywhere, CatalogSnapshot snapshot) {
    long validUntil = last.unfiltered.selection.validUntilEpochMillis();
    return (last.view == view || (last.view.isEmpty() && view.isEmpty()))
        && last.anywhere.equals(anywhere)
        && (!last.isKept || last.version == snapshot.version())
        && (validUntil == Long.MAX_VALUE || settings.clock.millis() < validUntil)
        && isCurrent(last.observed);
  }

  private boolean isCurrent(Observed observed) {
    return observed.ejectionChanges == ejectionChanges.get()
        && (observed.validNanos == 0
            || (settings.nanoTime.getAsLong() - observed.atNanos < observed.validNanos
                && observed.isOverloaded == baseline.isOverloaded()));
  }

  /** Rebuilds the state. Only one thread does so at a time, so that no observations are lost. */
  private synchronized State renew(Origin shown, Freshness anywhere, CatalogSnapshot snapshot) {
    State last = state;
    if (last != null && isCurrent(last, shown.view, anywhere, snapshot)) {
      return last;
    }
    Origin origin = shown;
    Observed observed = observe(shown.view, last);
    Selection selection = select(shown, settings.filter, observed);
    boolean isKept = false;
    if (selection.isEmpty()) {
      Origin before = last == null ? null : last.origin;
      origin =
          before != null && before.isUnknownIn(snapshot) ? before.withoutCrashed(snapshot) : null;
      if (origin != null) {
        isKept = true;
        observed = observe(origin.view, last);
        selection = select(origin, settings.filter, observed);
      }
      selection = selection.withFreshness(anywhere);
    }
    Candidates unfiltered = observed.candidates(selection);
    State renewed =
        new State(snapshot.version(), shown.view, anywhere, origin, isKept, unfiltered, observed);
    if (last != null) {
      keepTurn(last.unfiltered.chosen, unfiltered.chosen);
    }
    baseline.instances(selection.size());
    state = renewed;
    return renewed;
  }

  /**
   * Lets the round robin go on with the instance that was next, although the indexes have changed.
   * Otherwise the instances behind one that is ejected again and again would miss their turns.
   */
  private void keepTurn(List<Chosen> before, List<Chosen> after) {
    IdentityHashMap<InstanceLoad, Integer> indexes = new IdentityHashMap<>(after.size());
    after.forEach(chosen -> indexes.put(chosen.load(), indexes.size()));
    long next = turn.get();
    for (int step = 0; step < before.size(); step++) {
      Integer index = indexes.get(before.get((int) ((next + step) % before.size())).load());
      if (index != null) {
        turn.addAndGet(Math.floorMod(index - next, after.size()));
        return;
      }
    }
  }

  /**
   * In an overload, the ejected instances get their turns back, because the others have no room for
   * their calls. That is pointless for an unreachable one, whose calls are retried at the others.
   * And they must not displace the working instances, as those of a preferred zone would.
   */
  private Shares shares(List<ServiceEntry> entries, SelectionContext context, Observed observed) {
    Shares working = Selector.select(entries, policy, context, observed::isEjected);
    if (!observed.isOverloaded || observed.validNanos == 0) {
      return working;
    }
    Shares reachable = Selector.select(entries, policy, context, observed::isEjectedAsUnreachable);
    return Set.copyOf(reachable.entries()).containsAll(working.entries()) ? reachable : working;
  }

  private Selection select(
      Origin origin, Predicate<? super ServiceEntry> filter, Observed observed) {
    // Round trips are known by node name, which is unique only in the local datacenter.
    RoundTrips roundTrips =
        origin.datacenter == null ? catalog.caller().roundTrips() : RoundTrips.UNKNOWN;
    Shares shares = shares(origin.view.select(filter), settings.context(roundTrips), observed);
    long validUntil = shares.validUntilEpochMillis();
    if (observed.validNanos > 0) {
      long untilReturn = TimeUnit.NANOSECONDS.toMillis(observed.validNanos) + 1;
      validUntil = Math.min(validUntil, settings.clock.millis() + untilReturn);
    }
    return new Selection(shares, validUntil, origin.view.freshness());
  }

  /**
   * Walks along the view and the previous one, which have the same order, so that an unchanged
   * instance costs no lookup and no allocation.
   */
  @SuppressWarnings("ReferenceEquality") // an entry is replaced only when it has changed
  private Observed observe(ServiceView view, @Nullable State last) {
    long changes = ejectionChanges.get(); // first: a change during this method must not be missed
    long now = settings.nanoTime.getAsLong();
    List<Chosen> before = last == null ? List.of() : last.observed.all;
    // Around an ejection, all hosts are probed again: instances may share the one that has failed.
    boolean keepsProbes = last != null && isCurrent(last.observed);
    List<Chosen> all = new ArrayList<>(view.entries().size());
    Map<Identity, InstanceLoad> ejected = new HashMap<>();
    long validNanos = 0;
    int at = 0;
    for (ServiceEntry entry : view.entries()) {
      while (at < before.size() && compare(before.get(at).entry(), entry) < 0) {
        at++;
      }
      boolean isKnown = at < before.size() && compare(before.get(at).entry(), entry) == 0;
      Chosen old = isKnown ? before.get(at++) : null;
      Chosen chosen =
          keepsProbes && old != null && old.entry() == entry ? old : successor(old, entry);
      all.add(chosen);
      long left = chosen.load().ejectionLeftNanos(now);
      if (left > 0) {
        ejected.put(Identity.of(entry), chosen.load());
        validNanos = validNanos == 0 ? left : Math.min(validNanos, left);
      }
    }
    return new Observed(all, ejected, changes, now, validNanos, baseline.isOverloaded());
  }

  @SuppressWarnings("ReferenceEquality") // most entries are shared, and need not be read
  private static int compare(ServiceEntry one, ServiceEntry other) {
    return one == other ? 0 : ServiceView.ORDER.compare(one, other);
  }

  /** An instance keeps its load while it is in the view. One that is critical starts afresh. */
  private Chosen successor(@Nullable Chosen old, ServiceEntry entry) {
    if (old != null
        && entry.instance().health() != HealthStatus.CRITICAL
        && Identity.of(old.entry()).equals(Identity.of(entry))) {
      return new Chosen(this, entry, old.load());
    }
    return new Chosen(this, entry, new InstanceLoad(baseline, settings.ejection));
  }
}
