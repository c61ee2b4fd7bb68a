package io.paceline.catalog.local;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.RegisteredService;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Where a registry's services are stored and published, such as a gossip node or a node in Consul's
 * catalog. No method may block.
 */
public interface RegistryOwner {
  /**
   * The catalog in which alias checks find the instances of other nodes. Its snapshots must contain
   * all services. Not called before there is such a check.
   */
  ServiceCatalog catalog();

  /**
   * Checks whether these changes together stay within the limits; changes nothing.
   *
   * @return fails with {@link IllegalArgumentException} naming the limit
   */
  CompletableFuture<Void> requireRoom(List<ServiceInstance> registered, List<String> deregistered);

  /**
   * Stores the whole registry, if there is a data directory.
   *
   * @param services never changed afterwards
   * @return completes when the write is durable; on failure, the previous content remains
   */
  CompletableFuture<Void> store(Map<String, RegisteredService> services);

  /**
   * Publishes changes, in the order of the calls: all of one call, or none.
   *
   * @return completes when every reader at this node sees them
   */
  CompletableFuture<Void> publish(List<ServiceInstance> registered, List<String> deregistered);

  /** The exception for changes after the registry is closed. */
  default IllegalStateException closed() {
    return new IllegalStateException("the node is closed");
  }
}
