package io.paceline.catalog.selection;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Failover;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.failover.LastKnownGood;
import io.paceline.catalog.selection.Chosen.Load;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses instances of one service (client-side load balancing). It reads the catalog on each
 * choice, so it needs no subscription and no closing. While the service's view is unchanged, a
 * choice costs a few reads and allocates nothing. Safe for use by many threads.
 *
 * <p>Reuse one chooser per service: it holds the round-robin position and the reported loads.
 *
 * <p>It fails over to linked datacenters: see {@link CatalogSnapshot#preferred}.
 *
 * <p>If the catalog no longer knows the instances that were eligible last, and shows no others, the
 * chooser keeps them. {@link Selection#freshness} tells when that is so.
 */
public final class ServiceChooser {
  /**
   * The state derived from one view; replaced as a whole.
   *
   * @param anywhere the freshness of all sources that could have the service
   * @param origin of the selected instances; null if there are none
   * @param isKept whether they are from an earlier view
   */
  private record State(
      ServiceView view,
      Freshness anywhere,
      @Nullable Origin origin,
      boolean isKept,
      Selection selection,
      List<Chosen> chosen)
      implements Loads {
    @Override
    public double cost(int index) {
      return chosen.get(index).cost();
    }
  }

  private record Identity(String node, String id) {
    static Identity of(ServiceEntry entry) {
      return new Identity(entry.node().name(), entry.instance().id());
    }
  }

  /**
   * A view and its source.
   *
   * @param datacenter the linked one; null for the local catalog
   */
  private record Origin(@Nullable String datacenter, ServiceView view) {
    /** Whether the source has lost the service. Another source's outage keeps no instance. */
    boolean isUnknownIn(CatalogSnapshot snapshot) {
      if (datacenter == null) {
        return snapshot.service(view.service()).isUnknown();
      }
      return snapshot
          .remote(datacenter)
          .map(remote -> remote.catalog().service(view.service()).isUnknown())
          .orElse(!snapshot.remotesFreshness().isCurrent());
    }
  }

  /**
   * The result of the failover rule for the snapshot of a version.
   *
   * @param remote null if the local datacenter is preferred
   */
  private record Routed(long version, @Nullable Origin remote, Freshness anywhere) {}

  private final ServiceCatalog catalog;
  private final String service;
  private final Builder settings;
  private final Strategy strategy;
  private final @Nullable LastKnownGood lastKnownGood;

  private volatile @Nullable State state;
  private volatile @Nullable Routed routed;

  private ServiceChooser(Builder settings) {
    this.catalog = settings.catalog;
    this.service = settings.service;
    this.settings = settings.copy();
    this.strategy = settings.strategy;
    LastKnownGood.Policy keep = settings.keep;
    this.lastKnownGood =
        keep == null ? null : new LastKnownGood(service, keep, settings.left, settings.nanoTime);
    catalog.load(service);
  }

  /** A builder that defaults to the least-loaded strategy and the default policy. */
  public static Builder builder(ServiceCatalog catalog, String service) {
    return new Builder(catalog, service);
  }

  /**
   * An instance for the next request; absent if none is eligible or known: see {@link
   * Selection#isUnknown}.
   */
  public Optional<Chosen> choose() {
    return choose("");
  }

  /** An instance for a request with this key; see {@link Strategy#rendezvousHash}. */
  public Optional<Chosen> choose(String key) {
    State now = state();
    if (now.selection.isEmpty()) {
      return Optional.empty();
    }
    return now.chosen.get(strategy.choose(now.selection, now, key)).present;
  }

  /** The currently eligible instances, their shares and their freshness. */
  public Selection selection() {
    return state().selection;
  }

  /** How long the oldest last-known-good instance has been retained; zero if there is none. */
  public Duration lastKnownGoodAge() {
    state();
    return lastKnownGood == null ? Duration.ZERO : lastKnownGood.age();
  }

  private State state() {
    catalog.load(service); // a source stops following a service that is not asked for
    CatalogSnapshot snapshot = catalog.snapshot();
    ServiceView local =
        lastKnownGood == null ? snapshot.service(service) : lastKnownGood.view(snapshot);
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
          ServiceFilter.atLeast(settings.policy.worstHealth()).and(settings.filter);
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
    long validUntil = last.selection.validUntilEpochMillis();
    return (last.view == view || (last.view.isEmpty() && view.isEmpty()))
        && last.anywhere.equals(anywhere)
        && (!last.isKept || requireNonNull(last.origin).isUnknownIn(snapshot))
        && (validUntil == Long.MAX_VALUE || settings.clock.millis() < validUntil);
  }

  /** One thread at a time, so that no load is forgotten. */
  private synchronized State renew(Origin shown, Freshness anywhere, CatalogSnapshot snapshot) {
    State last = state;
    if (last != null && isCurrent(last, shown.view, anywhere, snapshot)) {
      return last;
    }
    Origin origin = shown;
    Selection selection = select(shown);
    boolean isKept = false;
    if (selection.isEmpty()) {
      Origin before = last == null ? null : last.origin;
      origin = before != null && before.isUnknownIn(snapshot) ? before : null;
      isKept = origin != null;
      selection = (origin == null ? selection : select(origin)).withFreshness(anywhere);
    }
    State renewed =
        new State(shown.view, anywhere, origin, isKept, selection, withLoads(selection, last));
    state = renewed;
    return renewed;
  }

  private Selection select(Origin origin) {
    // Round trips are known by node name, which is unique only in the local datacenter.
    RoundTrips roundTrips = origin.datacenter == null ? settings.roundTrips : RoundTrips.UNKNOWN;
    return Selector.select(
            origin.view.select(settings.filter), settings.policy, settings.context(roundTrips))
        .withFreshness(origin.view.freshness());
  }

  /** Instances of the previous selection keep their load statistics. */
  private List<Chosen> withLoads(Selection selection, @Nullable State last) {
    Map<Identity, Load> loads = new HashMap<>();
    if (last != null) {
      for (Chosen chosen : last.chosen) {
        loads.put(Identity.of(chosen.entry()), chosen.load());
      }
    }
    List<Chosen> chosen = new ArrayList<>(selection.size());
    for (ServiceEntry entry : selection.entries()) {
      Load load = loads.get(Identity.of(entry));
      chosen.add(new Chosen(entry, load == null ? new Load() : load, settings.nanoTime));
    }
    return List.copyOf(chosen);
  }

  /** Builds a chooser. Every setting has a default. Not thread-safe. */
  public static final class Builder {
    private final ServiceCatalog catalog;
    private final String service;
    private Strategy strategy = Strategy.leastLoaded();
    private SelectionPolicy policy = SelectionPolicy.DEFAULT;
    private Predicate<? super ServiceEntry> filter = entry -> true;
    private String caller = "";
    private String zone = "";
    private RoundTrips roundTrips = RoundTrips.UNKNOWN;
    private LastKnownGood.@Nullable Policy keep;
    private Predicate<String> left = node -> false;
    private InstantSource clock = InstantSource.system();
    private LongSupplier nanoTime = System::nanoTime;

    private Builder(ServiceCatalog catalog, String service) {
      this.catalog = requireNonNull(catalog, "catalog");
      this.service = requireNonNull(service, "service");
    }

    private Builder copy() {
      Builder copy = new Builder(catalog, service);
      copy.strategy = strategy;
      copy.policy = policy;
      copy.filter = filter;
      copy.caller = caller;
      copy.zone = zone;
      copy.roundTrips = roundTrips;
      copy.keep = keep;
      copy.left = left;
      copy.clock = clock;
      copy.nanoTime = nanoTime;
      return copy;
    }

    private SelectionContext context(RoundTrips estimates) {
      return SelectionContext.builder(clock.instant())
          .caller(caller)
          .zone(zone)
          .roundTrips(estimates)
          .build();
    }

    /** The strategy; least loaded by default. Use a separate object for each chooser. */
    public Builder strategy(Strategy value) {
      strategy = requireNonNull(value, "strategy");
      return this;
    }

    /** Which instances are eligible and near; {@link SelectionPolicy#DEFAULT} by default. */
    public Builder policy(SelectionPolicy value) {
      policy = requireNonNull(value, "policy");
      return this;
    }

    /**
     * Restricts the choice to matching instances, for example by tag; see {@link
     * io.paceline.catalog.ServiceFilter}.
     */
    public Builder filter(Predicate<? super ServiceEntry> value) {
      filter = requireNonNull(value, "filter");
      return this;
    }

    /** Decides which subset of a large service is this caller's; empty by default. */
    public Builder caller(String value) {
      caller = requireNonNull(value, "caller");
      return this;
    }

    /** For {@link Locality#SAME_ZONE}; unknown by default. */
    public Builder zone(String value) {
      zone = requireNonNull(value, "zone");
      return this;
    }

    /** For {@link Locality#SHORTEST_ROUND_TRIP}; unknown by default. */
    public Builder roundTrips(RoundTrips value) {
      roundTrips = requireNonNull(value, "roundTrips");
      return this;
    }

    /**
     * Keeps using instances of failed nodes for a limited time, because a partition can make many
     * running nodes appear dead. Deregistered instances are never kept. Off by default.
     *
     * @param floorPercent they are kept while the service is below this percentage of its largest
     *     recent size, 1 to 100
     * @param hold how long an instance is kept, and the window for the recent size; positive
     */
    public Builder lastKnownGood(int floorPercent, Duration hold) {
      keep = new LastKnownGood.Policy(floorPercent, hold);
      return this;
    }

    /** Whether a node is known to have left gracefully, for {@link #lastKnownGood}. */
    public Builder left(Predicate<String> value) {
      left = requireNonNull(value, "left");
      return this;
    }

    /** The wall clock, for drain and warm-up. */
    public Builder clock(InstantSource value) {
      clock = requireNonNull(value, "clock");
      return this;
    }

    /** The clock for latencies and ages: {@link System#nanoTime} by default. */
    public Builder nanoTime(LongSupplier value) {
      nanoTime = requireNonNull(value, "nanoTime");
      return this;
    }

    /** Builds the chooser; later changes to this builder do not affect it. */
    public ServiceChooser build() {
      return new ServiceChooser(this);
    }
  }
}
