package io.paceline.service.checks;

import io.paceline.service.ServiceCatalog;
import io.paceline.service.ServiceInstance;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Where a registry's services are stored and published: a gossip node. */
public interface RegistryOwner {
  /** The catalog in which alias checks find the instances of other nodes. */
  ServiceCatalog catalog();

  /**
   * Checks whether these changes keep the limits together; changes nothing.
   *
   * @return fails with {@link IllegalArgumentException} naming the limit
   */
  CompletableFuture<Void> requireRoom(List<ServiceInstance> registered, List<String> deregistered);

  /**
   * Stores the whole registry, where there is a place for it.
   *
   * @param services never changed afterwards
   * @return done when it survives a crash; else what was stored before is still there
   */
  CompletableFuture<Void> store(Map<String, RegisteredService> services);

  /**
   * Publishes changes, in the order of the calls: all of one call, or none.
   *
   * @return done when every reader at this node sees them
   */
  CompletableFuture<Void> publish(List<ServiceInstance> registered, List<String> deregistered);

  /** What a change fails with once the registry is closed. */
  default IllegalStateException closed() {
    return new IllegalStateException("the node is closed");
  }
}
