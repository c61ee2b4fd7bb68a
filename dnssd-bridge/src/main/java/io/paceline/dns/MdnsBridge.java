package io.paceline.dns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.registry.local.ManagedRegistry;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.dns.mdns.MdnsDriver;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * Publishes selected local services over multicast DNS (RFC 6762) and imports selected service
 * types from the link into the catalog. Instances published by cluster members are not imported.
 *
 * <p>Thread-safe. The bridge runs on a single daemon thread.
 */
public final class MdnsBridge implements AutoCloseable {
  private final MdnsDriver driver;

  private MdnsBridge(MdnsDriver driver) {
    this.driver = driver;
  }

  /**
   * Returns a builder for a bridge on the given node.
   *
   * @param node the local node's name in the catalog
   * @param catalog the source of the instances to publish, which must include the registry's
   *     services
   * @param registry the local node's registry, which receives the imported instances
   * @throws IllegalArgumentException if the registry was not created by Paceline. Other registries
   *     cannot distinguish imports from the application's own instances
   */
  public static Builder builder(String node, ServiceCatalog catalog, ServiceRegistry registry) {
    return new Builder(node, catalog, registry);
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

  /** A builder for {@link MdnsBridge}. Values are validated by {@link #start}. Not thread-safe. */
  public static final class Builder {
    private final String node;
    private final CatalogFront catalog;
    private final ManagedRegistry registry;
    private List<String> publish = List.of();
    private List<String> browse = List.of();

    private Builder(String node, ServiceCatalog catalog, ServiceRegistry registry) {
      this.node = requireNonNull(node, "node");
      this.catalog = CatalogFront.of(catalog);
      if (!(requireNonNull(registry, "registry") instanceof ManagedRegistry managed)) {
        throw new IllegalArgumentException(
            "the registry must belong to a member or an InMemoryCatalog, but is a "
                + registry.getClass().getName());
      }
      this.registry = managed;
    }

    /** Sets the services to publish. Only instances on this node are published. Default: none. */
    public Builder publish(String... services) {
      publish = List.of(services);
      return this;
    }

    /** Sets the service types to import, such as {@code _ipp._tcp}. Default: none. */
    public Builder browse(String... types) {
      browse = List.of(types);
      return this;
    }

    /**
     * Starts a bridge, which announces the host as {@code paceline-NODE.local}. If a link is not
     * available yet, the bridge keeps retrying.
     *
     * @param link an address of the network interface to publish and browse on
     * @param otherLinks one address of each additional interface to publish on
     * @throws IllegalArgumentException if a type is invalid, or an address is a wildcard or a
     *     multicast address
     * @throws IllegalStateException if a required library is missing from the class path
     */
    public MdnsBridge start(InetAddress link, InetAddress... otherLinks) {
      List<InetAddress> links = Stream.concat(Stream.of(link), Stream.of(otherLinks)).toList();
      MdnsConfig config = new MdnsConfig(links, publish, browse);
      return new MdnsBridge(MdnsDriver.start(config, node, catalog, registry, services -> {}));
    }
  }
}
