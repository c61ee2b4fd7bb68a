package io.paceline.catalog.internal.source;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Subscription;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Supplies the services to a {@code DefaultServiceCatalog}. The source publishes snapshots, and the
 * catalog tells it which services are in use. Sources do not implement watches or wait for data to
 * load.
 *
 * <p>There are deliberately no default methods, so a wrapper cannot forget to delegate one.
 * Implementations must be thread-safe and non-blocking.
 */
public interface SnapshotSource extends AutoCloseable {

  /** Returns the current snapshot without locking. May be called after the source is closed. */
  CatalogSnapshot snapshot();

  /** Notifies the listener whenever the snapshot or the state of a pending request changes. */
  Subscription subscribe(SourceListener listener);

  /**
   * Marks a service as in use. An on-demand source starts loading the service and keeps it loaded
   * until it becomes idle. This method is called on every lookup, so it must not lock or allocate
   * if the service is already loaded.
   *
   * @return whether a response is pending. Callers wait as long as this is true, so it must be
   *     false if the request has failed or the source is known to be down
   */
  boolean request(String service);

  /** Like {@link #request}, for all services and nodes. */
  boolean requestAll();

  /** Keeps a service loaded until the subscription is closed. */
  Subscription retain(String service);

  /** Like {@link #retain}, for all services and nodes. */
  Subscription retainAll();

  /**
   * Returns a future that completes once the snapshot reflects everything the local registry
   * published before this call. The future never fails.
   */
  CompletableFuture<Void> caughtUp();

  /**
   * Returns an interface for forwarding lookups to the Consul servers, or empty if this source is
   * not backed by Consul.
   */
  Optional<ForwardedLookups> forwardedLookups();

  /**
   * Requests an immediate gossip probe of the member that owns an instance. Called after a call to
   * the instance times out or fails to connect. The member becomes suspect only if the probe fails.
   * Requests are coalesced into about one probe per second. Does nothing if the instance's node is
   * not a gossip peer.
   */
  void requestProbe(ServiceEntry entry);

  /** Closes this source but not any underlying sources. Idempotent. */
  @Override
  void close();
}
