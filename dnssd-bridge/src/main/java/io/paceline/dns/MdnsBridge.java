package io.paceline.dns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.dns.internal.mdns.MdnsDriver;
import java.util.List;

/**
 * Publishes selected local services over multicast DNS (RFC 6762) and imports selected service
 * types from the link into the catalog. Instances published by cluster members are not imported.
 *
 * <p>An application that already runs JmDNS can use {@link JmdnsBridge} instead.
 *
 * <p>Thread-safe. The bridge runs on a single daemon thread.
 */
public final class MdnsBridge implements AutoCloseable {
  private final MdnsDriver driver;

  private MdnsBridge(MdnsDriver driver) {
    this.driver = driver;
  }

  /**
   * Starts a bridge, which announces the host as {@code paceline-NODE.local}. If a link is not
   * available yet, the bridge keeps retrying.
   *
   * @param node the local node's name in the catalog
   * @param catalog the source of the instances to publish, which must include the registry's
   *     services
   * @param registry the local node's registry, which receives the imported instances
   * @throws IllegalArgumentException if the registry was not created by Paceline. Other registries
   *     cannot distinguish imports from the application's own instances
   * @throws IllegalStateException if a required library is missing from the class path
   */
  public static MdnsBridge start(
      MdnsConfig config, String node, ServiceCatalog catalog, ServiceRegistry registry) {
    requireNonNull(node, "node");
    return new MdnsBridge(
        MdnsDriver.start(config, node, DefaultServiceCatalog.of(catalog), managed(registry)));
  }

  static ManagedRegistry managed(ServiceRegistry registry) {
    if (!(requireNonNull(registry, "registry") instanceof ManagedRegistry managed)) {
      throw new IllegalArgumentException(
          "the registry must belong to a member or an InMemoryCatalog, but is a "
              + registry.getClass().getName());
    }
    return managed;
  }

  /** Returns the published instance names, after conflict resolution. */
  public List<String> published() {
    return driver.published();
  }

  /**
   * Sends goodbye packets for published instances and deregisters imported ones. Blocks until the
   * bridge's thread has exited. Idempotent.
   */
  @Override
  public void close() {
    driver.close();
  }

  @Override
  public String toString() {
    return "MdnsBridge[" + driver.hostName().orElse("no host name") + "]";
  }
}
