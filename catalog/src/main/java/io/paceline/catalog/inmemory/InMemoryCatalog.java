package io.paceline.catalog.inmemory;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistration;
import io.paceline.catalog.registry.ServiceRegistry;

/**
 * A catalog that contains only the instances that you register in it. It joins no cluster and opens
 * no socket. Pass it to anything that takes a {@link ServiceCatalog}: a DNS server, a client
 * adapter, or your own code in a unit test.
 *
 * <pre>{@code
 * try (InMemoryCatalog catalog = InMemoryCatalog.create()) {
 *   catalog.register("orders", 8080);
 *   URI orders = catalog.lookup("orders").entries().get(0).uri("http");
 * }
 * }</pre>
 *
 * <p>Lookups, watches and the registry behave as they do in a cluster member, and the data is
 * always current. All instances belong to one node; an instance on another host needs its own
 * address.
 *
 * <p>Thread-safe. {@code register} and the handle's methods block until lookups show the change.
 * Registering throws {@link IllegalStateException} if the catalog is closed.
 */
public interface InMemoryCatalog extends ServiceCatalog, AutoCloseable {
  /** Returns an empty catalog whose node is {@code localhost}, at 127.0.0.1. */
  static InMemoryCatalog create() {
    return create("localhost", "127.0.0.1");
  }

  /**
   * Returns an empty catalog with the given node. The node has no datacenter, so a DNS server
   * treats it as part of the server's datacenter.
   *
   * @param address the IP address or host name to use for instances without their own address
   * @throws IllegalArgumentException if the name or the address is invalid
   */
  static InMemoryCatalog create(String node, String address) {
    return SingleNodeCatalog.create(node, address);
  }

  /** Returns the node that the instances belong to. */
  NodeEntry node();

  /**
   * Registers an instance at the node's address and returns its handle. IDs are assigned as they
   * are in a cluster: the first instance uses the service name, and further instances on other
   * ports use {@code NAME-2}, {@code NAME-3} and so on.
   *
   * @throws IllegalArgumentException if the name or port is invalid
   */
  default ServiceRegistration register(String service, int port) {
    return registry().register(service, port);
  }

  /**
   * Registers an instance and returns its handle. Replaces any existing instance with the same ID.
   *
   * @param checks TTL, callback or alias checks. Network checks such as HTTP are not run; they
   *     report critical with an explanatory message
   * @throws IllegalArgumentException if the instance belongs to an external node or is rejected by
   *     the registry
   */
  default ServiceRegistration register(ServiceInstance instance, HealthCheck... checks) {
    return registry().register(instance, checks);
  }

  /** Returns the underlying registry. Use it to change instances by their IDs. */
  ServiceRegistry registry();

  /** Stops the watches, the checks and the registry's daemon thread. Idempotent. */
  @Override
  void close();
}
