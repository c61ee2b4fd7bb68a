package io.paceline.catalog.source;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.Failover;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Supplies the services of the local datacenter to a {@code CatalogFront}. A source publishes
 * snapshots, and is told which services are in use. It has no watches, and never makes a caller
 * wait.
 *
 * <p>No method has a default, so a source that wraps another cannot forget to forward one.
 * Implementations are thread-safe, and no method blocks.
 */
public interface CatalogSource extends AutoCloseable {

  /**
   * Returns the current state, without taking a lock. The state can still be read after the source
   * is closed.
   */
  CatalogSnapshot snapshot();

  /** Notifies the listener whenever the snapshot or the state of a pending request changes. */
  Subscription subscribe(SourceListener listener);

  /**
   * Records that a service is in use. A source that loads on demand starts to load the service, and
   * keeps it until the service is idle. Every lookup calls this method, so it must neither lock nor
   * allocate for a service that the snapshot already has.
   *
   * @return whether an answer is on its way. Callers wait while this is true, so it must be false
   *     once the request has failed, and while the source is known to be down
   */
  boolean request(String service);

  /** Like {@link #request}, for all services and nodes. */
  boolean requestAll();

  /** Keeps a service in the snapshots until the subscription is closed. */
  Subscription retain(String service);

  /** Like {@link #retain}, for all services and nodes. */
  Subscription retainAll();

  /**
   * Completes when the snapshot shows what the local registry had published before the call. Never
   * fails.
   */
  CompletableFuture<Void> caughtUp();

  /** Returns whether a service may fail over to linked datacenters. */
  Failover.Permission failover(String service);

  /** Returns the lookups that the Consul servers answer, if this source shows Consul's catalog. */
  Optional<ForwardedLookups> forwardedLookups();

  /**
   * Asks gossip to immediately probe the member that owns an instance, because a call to the
   * instance could not connect or timed out. Only a failed probe makes the member suspect. Requests
   * are coalesced and start about one probe per second. Nothing happens if the instance's node is
   * not a gossip peer.
   */
  void requestProbe(ServiceEntry entry);

  /** Stops this source, but not the sources that it reads. Idempotent. */
  @Override
  void close();
}
