package io.paceline.catalog;

import io.paceline.concurrent.Futures;
import io.paceline.concurrent.SharedThreads;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The read side of a catalog of services. Every method is safe for use by many threads and none
 * blocks.
 *
 * <p>An application needs three methods: {@link #ready} once after the start, then {@link #lookup}
 * or {@link #watch}.
 *
 * <p>Gossip replicates every service of its datacenter. Consul and linked datacenters send a
 * service only on demand, and until it has been idle for some minutes. So a first lookup may be
 * unknown; {@link #load} waits for the answer. The methods differ in what they ask for:
 *
 * <table>
 *   <caption>What a call requests from the sources</caption>
 *   <tr><th></th><th>until idle</th><th>until closed</th></tr>
 *   <tr><td>a service, from all datacenters</td>
 *       <td>{@link #lookup}, {@link #load}</td><td>{@link #watch}</td></tr>
 *   <tr><td>a service, from this datacenter</td>
 *       <td>{@link #loadLocal}</td><td>{@link #retain}</td></tr>
 *   <tr><td>everything in this datacenter</td>
 *       <td>{@code loadLocal(LISTS)}</td><td>{@link #watchAll}, {@code retain(LISTS)}</td></tr>
 * </table>
 *
 * <p>{@link #snapshot} and {@link #watchLoaded} request nothing. They are for servers, such as DNS
 * and HTTP, that answer from snapshots and request what each query needs.
 */
public interface ServiceCatalog {
  /**
   * In place of a service's name, for {@link #loadLocal} and {@link #retain}: the lists of the
   * local datacenter's services and nodes. Consul's catalog follows everything for them, which is
   * expensive for its servers.
   */
  String LISTS = "";

  /** The current state: one volatile read. It may lack a service that no call has requested. */
  CatalogSnapshot snapshot();

  /**
   * Completes when this catalog shows what the local registry had published before the call. Only a
   * catalog that is updated by another thread has to wait. Never fails.
   */
  default CompletableFuture<Void> caughtUp() {
    return Futures.DONE;
  }

  /**
   * Completes when the first complete catalog has arrived, that is, when {@link
   * CatalogSnapshot#sourceFreshness()} is no longer unknown. It does not complete while no source
   * is reachable, so wait for it with a time limit. Cancelling it ends the wait and nothing else.
   * It fails with an {@link IllegalStateException} if the catalog is closed before that.
   */
  default CompletableFuture<Void> ready() {
    CompletableFuture<Void> ready = new CompletableFuture<>();
    if (!snapshot().sourceFreshness().isUnknown()) {
      ready.complete(null);
      return ready;
    }
    Subscription watch =
        watchLoaded(
            snapshot -> {
              if (!snapshot.sourceFreshness().isUnknown()) {
                ready.complete(null);
              }
            },
            SharedThreads.EXECUTOR);
    ready.whenComplete((done, cancelled) -> watch.close());
    return ready;
  }

  /**
   * Asks the sources for a service, as a lookup does, and waits briefly for an answer that is about
   * to arrive: the first catalog after a start, a write that is on its way to Consul, or the
   * response of a linked datacenter. The service may still be unknown afterwards.
   *
   * @return completes when this catalog shows the answer, after a second at most; at once if no
   *     answer is expected. Never fails
   * @throws IllegalStateException if the catalog is closed; so do lookups and choosers
   */
  default CompletableFuture<Void> load(String service) {
    return Futures.DONE;
  }

  /** As {@link #load}, without asking the linked datacenters. */
  default CompletableFuture<Void> loadLocal(String service) {
    return load(service);
  }

  /** The lookups that Consul's servers answer; absent unless this catalog shows Consul's. */
  default Optional<ForwardedLookups> forwardedLookups() {
    return Optional.empty();
  }

  /**
   * Requests a service, or {@link #LISTS}, from the local datacenter's sources, and keeps it in the
   * snapshots until the subscription is closed. It is a watch without a listener.
   */
  default Subscription retain(String service) {
    return () -> {};
  }

  /**
   * Asks gossip to probe the member of an instance now, because a call to it could not connect or
   * timed out. The call removes nothing: only a failed probe makes the member suspect. It is cheap
   * enough for every failed call, because requests are coalesced and start about one probe per
   * second. It does nothing if the instance's node is not a peer in this gossip cluster.
   */
  default void requestProbe(ServiceEntry entry) {}

  /**
   * The instances of one service, in any health; no lock and no allocation. They are those of one
   * datacenter: see {@link CatalogSnapshot#preferred}.
   */
  default ServiceView lookup(String service) {
    load(service);
    return snapshot().preferred(service, Failover.ANY);
  }

  /**
   * The instances of one service that pass a filter; see {@link ServiceFilter}. The view is absent
   * if no instance passes it, and unknown if one might.
   */
  default ServiceView lookup(String service, Predicate<? super ServiceEntry> filter) {
    load(service);
    ServiceView view = snapshot().preferred(service, filter);
    return ServiceView.of(view.service(), view.select(filter), view.freshness());
  }

  /**
   * Watches the result of {@link #lookup(String)}. The listener first receives {@link
   * CatalogEvent.Current}, then every change in order, on the executor and one call at a time. A
   * change of the view's freshness is delivered as another {@code Current}. Changes are coalesced
   * for a slow listener. Exceptions are logged; the listener keeps receiving events.
   */
  Subscription watch(String service, ServiceListener listener, Executor executor);

  /**
   * Like {@link #watch(String, ServiceListener, Executor)}, on Paceline's shared daemon threads.
   * The listener may block; that delays no other listener.
   */
  default Subscription watch(String service, ServiceListener listener) {
    return watch(service, listener, SharedThreads.EXECUTOR);
  }

  /**
   * Watches the whole catalog. The listener first gets the current snapshot, then the newest one
   * after each change, always on the executor and one call at a time. A slow listener skips
   * snapshots. Exceptions are logged; the listener keeps receiving snapshots.
   *
   * <p>It retains {@link #LISTS}, which is expensive for Consul's servers.
   */
  Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor);

  /**
   * Like {@link #watchAll(Consumer, Executor)}, on Paceline's shared daemon threads. The listener
   * may block; that delays no other listener.
   */
  default Subscription watchAll(Consumer<? super CatalogSnapshot> listener) {
    return watchAll(listener, SharedThreads.EXECUTOR);
  }

  /**
   * Like {@link #watchAll(Consumer, Executor)}, but loads nothing: the snapshots may have only the
   * services that other calls have asked for.
   */
  default Subscription watchLoaded(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return watchAll(listener, executor);
  }

  /** Receives the events of a watched service. */
  @FunctionalInterface
  interface ServiceListener {
    /** Called in order, one event at a time. Exceptions are logged; the watch continues. */
    void onEvent(CatalogEvent event);
  }
}
