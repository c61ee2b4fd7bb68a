package io.paceline.catalog.front;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceCatalog.ServiceListener;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.Failover;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.RemoteCatalogs;
import io.paceline.catalog.source.RoundTrips;
import io.paceline.catalog.source.SourceListener;
import io.paceline.common.concurrent.Futures;
import io.paceline.common.concurrent.ListenerExecutor;
import io.paceline.common.concurrent.LoggedTask;
import io.paceline.common.concurrent.SharedThreads;
import io.paceline.common.memory.HeapBudget;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Paceline's implementation of {@link ServiceCatalog}. It combines the local datacenter's {@link
 * CatalogSource} with {@link RemoteCatalogs} for linked datacenters. It also implements watches and
 * lets callers wait for a service to load.
 *
 * <p>Services from Consul and linked datacenters are loaded on demand, in one of two ways. {@link
 * #load(String, Scope)} and lookups keep a service loaded until it becomes idle. {@link #retain}
 * and watches keep it loaded until the subscription is closed.
 *
 * <p>The DNS and HTTP servers answer from snapshots and load only the data needed for each query.
 *
 * <p>Thread-safe and non-blocking. This class starts no threads; watches are triggered by the
 * thread that updates a source.
 */
public class CatalogFront implements ServiceCatalog, AutoCloseable {
  /**
   * The default load timeout. Loads normally succeed or fail much sooner, but this gives a cold JVM
   * time to fail over from an unreachable server to the next one.
   */
  private static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(15);

  private final CatalogSource source;
  private final RemoteCatalogs remotes;
  private final LinkedSnapshots snapshots;
  private final CatalogWatches watches;
  private final HeapBudget heap;
  private final AnswerWaits waits;
  private final List<Subscription> closedWithThis = new CopyOnWriteArrayList<>();

  private final List<Supplier<CompletableFuture<Void>>> receivers = new CopyOnWriteArrayList<>();
  private volatile LocalCaller caller = new LocalCaller("", RoundTrips.UNKNOWN);
  private volatile boolean closed;

  /** Creates a catalog without linked datacenters. The subclass must call {@link #subscribe}. */
  protected CatalogFront(CatalogSource source) {
    this(source, RemoteCatalogs.NONE, new HeapBudget());
  }

  @SuppressWarnings("this-escape") // AnswerWaits does not call back until a load is requested
  private CatalogFront(CatalogSource source, RemoteCatalogs remotes, HeapBudget heap) {
    this.heap = heap;
    this.source = source;
    this.remotes = remotes;
    this.waits = new AnswerWaits(this::isPending);
    this.snapshots = new LinkedSnapshots(source, remotes);
    this.watches = new CatalogWatches(snapshots::current);
  }

  /** Returns a catalog without linked datacenters. Closing it closes the source. */
  public static CatalogFront open(CatalogSource source) {
    return open(source, RemoteCatalogs.NONE);
  }

  /** Returns a catalog with linked datacenters. Closing it closes the source. */
  public static CatalogFront open(CatalogSource source, RemoteCatalogs remotes) {
    return open(source, remotes, new HeapBudget());
  }

  /**
   * Returns a catalog for a cluster member. Servers backed by this catalog share the member's
   * {@link #heap} budget.
   */
  public static CatalogFront open(CatalogSource source, RemoteCatalogs remotes, HeapBudget heap) {
    CatalogFront front = new CatalogFront(source, remotes, heap);
    front.subscribe();
    return front;
  }

  /** Subscribes to the sources. Call this once the catalog is fully constructed. */
  protected final void subscribe() {
    // Wrap the callback so that an Error thrown by an application's executor cannot kill a source's
    // thread.
    Runnable onChange = LoggedTask.of(this::onChange);
    closedWithThis.add(source.subscribe(new SourceListener(onChange, this::delivered)));
    closedWithThis.add(remotes.subscribe(onChange));
  }

  /**
   * Adapts an application-supplied catalog, or returns it as is if it is already a {@code
   * CatalogFront}. The result must not be closed.
   */
  public static CatalogFront of(ServiceCatalog catalog) {
    return requireNonNull(catalog, "catalog") instanceof CatalogFront front
        ? front
        : new ForeignCatalog(catalog);
  }

  /**
   * Returns a second catalog that has the same linked datacenters but a different source for the
   * local datacenter. Closing this catalog also closes the second one.
   */
  public CatalogFront withSource(CatalogSource other) {
    CatalogFront derived = open(other, remotes, heap);
    derived.caller = caller;
    closedWithThis.add(derived::close);
    return derived;
  }

  /** Returns the heap budget shared by this catalog and the servers backed by it. */
  public HeapBudget heap() {
    return heap;
  }

  /** Returns the member that reads this catalog. If there is no such member, the name is empty. */
  public LocalCaller caller() {
    return caller;
  }

  /** Sets the member that reads this catalog. Call this before creating any chooser. */
  public void setCaller(String name, RoundTrips roundTrips) {
    caller = new LocalCaller(name, roundTrips);
  }

  /** Returns the catalog source for the local datacenter. */
  public CatalogSource source() {
    return source;
  }

  /**
   * Delays drain acknowledgements until downstream clients, such as HTTP watchers, have also
   * received the change.
   *
   * @param received called after the listeners have returned. Its future must complete once the
   *     clients have received the changes or a short timeout expires, and must never fail
   */
  public void addReceiver(Supplier<CompletableFuture<Void>> received) {
    receivers.add(received);
  }

  private CompletableFuture<Void> delivered() {
    CompletableFuture<Void> all = watches.delivered();
    for (Supplier<CompletableFuture<Void>> received : receivers) {
      all = all.thenCompose(done -> received.get());
    }
    return all;
  }

  private void onChange() {
    waits.onChange();
    watches.onChange();
  }

  @Override
  public CatalogSnapshot snapshot() {
    return snapshots.current();
  }

  @Override
  public CompletableFuture<Void> ready() {
    return watches.ready();
  }

  @Override
  public CompletableFuture<Void> load(String service) {
    return load(service, Scope.EVERYWHERE);
  }

  /** Loads a service from the given datacenters. */
  public CompletableFuture<Void> load(String service, Scope scope) {
    return load(service, scope, DEFAULT_DEADLINE);
  }

  /**
   * Loads a service, waiting no longer than the timeout. A zero timeout starts the load without
   * waiting for it.
   */
  public CompletableFuture<Void> load(String service, Scope scope, Duration timeout) {
    requireOpen();
    return request(service, scope)
        ? waits.await(Optional.of(service), scope, timeout)
        : Futures.DONE;
  }

  /** Loads all services and nodes from the given datacenters. */
  public CompletableFuture<Void> loadAll(Scope scope) {
    return loadAll(scope, DEFAULT_DEADLINE);
  }

  /** Loads all services and nodes, waiting no longer than the timeout. */
  public CompletableFuture<Void> loadAll(Scope scope, Duration timeout) {
    requireOpen();
    return requestAll(scope) ? waits.await(Optional.empty(), scope, timeout) : Futures.DONE;
  }

  /**
   * Requests a service from every source in the scope, without short-circuiting. Returns whether
   * any response is pending.
   */
  private boolean request(String service, Scope scope) {
    boolean linked = scope != Scope.LOCAL && remotes.request(service);
    boolean local = scope == Scope.LINKED ? isJoining() : source.request(service);
    return linked || local;
  }

  private boolean requestAll(Scope scope) {
    boolean linked = scope != Scope.LOCAL && remotes.requestAll();
    boolean local = scope == Scope.LINKED ? isJoining() : source.requestAll();
    return linked || local;
  }

  /**
   * Returns whether the member is still joining. Until it has joined, it cannot know whether the
   * cluster has gateways.
   */
  private boolean isJoining() {
    return Cause.LOADING.explains(source.snapshot().sourceFreshness());
  }

  /** Returns whether a load is pending. Reissues the request to reach newly found gateways. */
  private boolean isPending(Optional<String> service, Scope scope) {
    return !closed && (service.isPresent() ? request(service.get(), scope) : requestAll(scope));
  }

  /** Returns whether the catalog is closed. */
  public boolean isClosed() {
    return closed;
  }

  /** Keeps a service loaded until the subscription is closed. */
  public Subscription retain(String service, Scope scope) {
    return switch (scope) {
      case LOCAL -> source.retain(service);
      case LINKED -> remotes.retain(service);
      case EVERYWHERE -> source.retain(service).and(remotes.retain(service));
    };
  }

  /** Keeps all services and nodes loaded until the subscription is closed. */
  public Subscription retainAll(Scope scope) {
    return switch (scope) {
      case LOCAL -> source.retainAll();
      case LINKED -> remotes.retainAll();
      case EVERYWHERE -> source.retainAll().and(remotes.retainAll());
    };
  }

  @Override
  public ServiceView lookup(String service) {
    return preferred(service, Failover.ANY);
  }

  @Override
  public ServiceView lookup(String service, Predicate<? super ServiceEntry> filter) {
    ServiceView view = preferred(service, filter);
    return ServiceView.of(view.service(), view.select(filter), view.freshness());
  }

  private ServiceView preferred(String service, Predicate<? super ServiceEntry> filter) {
    return Failover.preferred(snapshotFor(service), service, filter);
  }

  /**
   * Requests a service from all datacenters and returns the current snapshot without waiting.
   *
   * @throws IllegalStateException if the catalog is closed
   */
  public CatalogSnapshot snapshotFor(String service) {
    requireOpen();
    request(service, Scope.EVERYWHERE);
    return snapshot();
  }

  /**
   * Throws if the catalog is closed. Without this check, a closed catalog would serve stale
   * instances forever.
   */
  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the catalog is closed");
    }
  }

  @Override
  public Subscription watch(String service, ServiceListener listener) {
    return watch(service, listener, SharedThreads.EXECUTOR);
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    return watches
        .watch(service, listener, new ListenerExecutor(executor))
        .and(retain(service, Scope.EVERYWHERE));
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener) {
    return watchAll(listener, SharedThreads.EXECUTOR);
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return watchLoaded(listener, executor).and(retainAll(Scope.LOCAL));
  }

  /**
   * Like {@link #watchAll(Consumer, Executor)}, but does not load any services. Snapshots may omit
   * services that have not been requested elsewhere.
   */
  public Subscription watchLoaded(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return watches.watchAll(listener, new ListenerExecutor(executor));
  }

  /**
   * Closes the watches and the source, and releases all waiting callers. The last snapshot remains
   * readable.
   */
  @Override
  public void close() {
    closed = true;
    closedWithThis.forEach(Subscription::close);
    watches.close();
    waits.onChange();
    source.close();
  }
}
