package io.paceline.catalog.registry.local;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Where a registry's services are stored and published, such as a gossip node or a node in Consul's
 * catalog. The checks of the node are published like a service, as a {@code NodeRecord}. No method
 * may block. A future may complete on any thread: the registry chains nothing to it that blocks.
 */
public interface RegistryOwner {
  /**
   * Returns the catalog in which alias checks find the instances of other nodes. Its snapshots must
   * contain all services. Not called before there is such a check.
   */
  ServiceCatalog catalog();

  /**
   * Validates a single instance that a change registers or updates.
   *
   * @throws IllegalArgumentException naming the rule; the change fails with it
   */
  default void validate(ServiceInstance instance) {}

  /**
   * Atomically reserves catalog capacity for the changes. No reader sees them yet. The registry
   * publishes or releases each reservation before it makes the next.
   *
   * @return fails with {@link IllegalArgumentException} naming the limit, unless the call throws it
   */
  CompletableFuture<Reservation> reserve(
      List<ServiceInstance> registered, List<String> deregistered);

  /**
   * Stores the whole registry, if there is a data directory.
   *
   * @param services makes a copy of all services, so an owner that stores nothing does not call it.
   *     It must not be called after this method has returned
   * @return completes when the write is durable; on failure, the previous content remains
   */
  CompletableFuture<Void> store(Supplier<Map<String, StoredService>> services);

  /**
   * Publishes services that need no reservation because they were admitted before: they have new
   * check results, or are restored. Publications take effect in the order of the calls.
   *
   * @return completes when every reader at this node sees them
   */
  CompletableFuture<Void> publishStored(List<ServiceInstance> services);

  /** Returns the exception for changes after the registry is closed. */
  default IllegalStateException closed() {
    return new IllegalStateException("the node is closed");
  }

  /** Catalog capacity held by one call to {@link #reserve}. */
  interface Reservation {
    /**
     * Publishes the changes, all at once.
     *
     * @param latest the registered services again, with the results that their checks have now
     * @return completes when every reader at this node sees them; fails only if the owner has
     *     stopped
     */
    CompletableFuture<Void> publish(List<ServiceInstance> latest);

    /** Releases the reserved capacity when the changes could not be stored. */
    default void release() {}
  }
}
