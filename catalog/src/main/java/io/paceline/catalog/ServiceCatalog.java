package io.paceline.catalog;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The read side of a catalog of services. An application usually calls {@link #ready} once at
 * startup, and then {@link #lookup} or {@link #watch}.
 *
 * <p>Gossip replicates every service of its datacenter. Consul and linked datacenters send a
 * service only while it is watched or regularly looked up. So a first lookup may be {@linkplain
 * ServiceView#isUnknown unknown}, and {@link #load} waits for the answer.
 *
 * <p>Every method is thread-safe, and none blocks. In a unit test, use an {@link
 * io.paceline.catalog.inmemory.InMemoryCatalog}.
 *
 * <p>You may also implement or decorate this interface. Choosers and the DNS server {@link #load} a
 * service, and then read it from the {@link #snapshot}, not from a lookup.
 */
public interface ServiceCatalog {
  /**
   * Returns a future that completes when the catalog can be served, that is, when {@link
   * CatalogSnapshot#sourceFreshness()} is no longer unknown. That usually means that the first
   * complete catalog has arrived, but a member that cannot find its peers becomes ready and stale
   * after 20 seconds. The future does not complete while the seeds reject the member, or while the
   * member's agent or Consul is unreachable, so wait for it with a timeout. Canceling it ends only
   * this wait. The future fails with an {@link IllegalStateException} if the catalog is closed
   * first.
   */
  CompletableFuture<Void> ready();

  /**
   * Returns the instances of a service, regardless of health. For a service with local instances,
   * the call takes no lock and allocates nothing.
   *
   * <p>All instances come from one datacenter. The local datacenter is used as long as it has a
   * passing instance. Otherwise, the nearest linked datacenter with a passing instance is used. If
   * no datacenter has a passing instance, the same rule is applied to instances with a warning,
   * then to stale ones, and then to draining ones.
   *
   * @throws IllegalStateException if the catalog is closed
   */
  ServiceView lookup(String service);

  /**
   * Returns the instances of a service that pass a filter; see {@link ServiceFilter}. Only those
   * instances count when the datacenter is chosen. The view is absent if no instance passes the
   * filter, and unknown if the catalog may be missing a matching instance.
   *
   * @throws IllegalStateException if the catalog is closed
   */
  ServiceView lookup(String service, Predicate<? super ServiceEntry> filter);

  /**
   * Requests a service, like a lookup, and waits for any pending data: the initial sync at startup,
   * or a response from Consul or a linked datacenter. The service may still be unknown afterward.
   *
   * @return a future that completes when this catalog shows the answer, when the source turns out
   *     to be unavailable, or after 15 seconds. It is already complete if no answer is expected,
   *     and it never fails. For a shorter deadline, put a timeout on it; that affects no other
   *     caller
   * @throws IllegalStateException if the catalog is closed
   */
  CompletableFuture<Void> load(String service);

  /**
   * Watches the result of {@link #lookup(String)}. The listener first receives {@link
   * CatalogEvent.Current}, then every change in order, on the executor and one call at a time. A
   * change of the view's freshness is delivered as another {@code Current}. Changes are coalesced
   * for a slow listener. Exceptions are logged; the listener keeps receiving events.
   */
  Subscription watch(String service, ServiceListener listener, Executor executor);

  /**
   * Like {@link #watch(String, ServiceListener, Executor)}, but runs the listener on Paceline's
   * shared daemon threads. The listener may block without delaying other listeners.
   */
  Subscription watch(String service, ServiceListener listener);

  /**
   * Returns the current state of the whole catalog, without requesting any service. Services from
   * Consul or a linked datacenter are unknown in the snapshot unless another call has requested
   * them.
   */
  CatalogSnapshot snapshot();

  /**
   * Watches the whole catalog. The listener first gets the current snapshot, then the newest one
   * after each change, always on the executor and one call at a time. A slow listener skips
   * snapshots. Exceptions are logged; the listener keeps receiving snapshots.
   *
   * <p>The watch requests all services of the local datacenter. The Consul servers then send their
   * whole catalog after each change, which is expensive for them.
   */
  Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor);

  /**
   * Like {@link #watchAll(Consumer, Executor)}, but runs the listener on Paceline's shared daemon
   * threads. The listener may block without delaying other listeners.
   */
  Subscription watchAll(Consumer<? super CatalogSnapshot> listener);

  /** Receives the events of a watched service. */
  @FunctionalInterface
  interface ServiceListener {
    /** Called in order, one event at a time. Exceptions are logged; the watch continues. */
    void onEvent(CatalogEvent event);
  }
}
