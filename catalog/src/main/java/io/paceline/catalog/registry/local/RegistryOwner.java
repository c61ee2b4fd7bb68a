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
 * may block. A future may complete on any thread, because the registry attaches no blocking
 * callbacks.
 */
public interface RegistryOwner {
  /**
   * Returns the catalog in which alias checks find the instances of other nodes. Its snapshots must
   * contain all services. This method is not called until such a check exists.
   */
  ServiceCatalog catalog();

  /**
   * Validates a single instance that a change registers or updates.
   *
   * @throws IllegalArgumentException if the instance violates a rule. The message names the rule,
   *     and the change fails with this exception
   */
  default void validate(ServiceInstance instance) {}

  /**
   * Atomically reserves catalog capacity for the changes. No reader sees the changes yet. The
   * registry publishes or releases each reservation before it makes the next.
   *
   * @return a future for the reservation. If a limit is exceeded, the future fails with an {@link
   *     IllegalArgumentException} that names the limit, or this method throws that exception
   *     directly
   */
  CompletableFuture<Reservation> reserve(
      List<ServiceInstance> registered, List<String> deregistered);

  /**
   * Stores the whole registry, if there is a data directory.
   *
   * @param services makes a copy of all services, so an owner that stores nothing should not call
   *     it. It must not be called after this method has returned
   * @return a future that completes when the write is durable; on failure, the previous content
   *     remains
   */
  CompletableFuture<Void> store(Supplier<Map<String, StoredService>> services);

  /**
   * Publishes services that need no reservation because they were admitted before: they have new
   * check results, or are restored. Publications take effect in the order of the calls.
   *
   * @return a future that completes when every reader at this node sees the services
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
     * @param latest the registered services, with their latest check results
     * @return a future that completes when every reader at this node sees the changes. It fails
     *     only if the owner has stopped
     */
    CompletableFuture<Void> publish(List<ServiceInstance> latest);

    /** Releases the reserved capacity when the changes could not be stored. */
    default void release() {}
  }
}
