package io.paceline.dns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.dns.mdns.ImportCandidates;
import io.paceline.dns.mdns.Importer;
import io.paceline.dns.mdns.Publisher;
import org.jspecify.annotations.Nullable;

/**
 * Publishes selected services by multicast DNS (RFC 6762), and imports selected service types from
 * the link into the catalog. Instances that a peer on the same link has already registered are not
 * imported again.
 *
 * <p>Publishing runs on one daemon thread. JmDNS and its threads are started only if a type is
 * browsed. Thread-safe.
 */
public final class MdnsBridge implements AutoCloseable {
  private final Publisher publisher;
  private final @Nullable Importer importer;

  private MdnsBridge(Publisher publisher, @Nullable Importer importer) {
    this.publisher = publisher;
    this.importer = importer;
  }

  /**
   * Starts a bridge. If a link is not available yet, the bridge keeps retrying.
   *
   * @param node the name of the local node in the catalog
   * @param catalog has the instances to publish, and must show the registry's services
   * @param registry the local node's, which receives the imports
   */
  public static MdnsBridge start(
      MdnsConfig config, String node, ServiceCatalog catalog, ServiceRegistry registry) {
    return start(config, node, catalog, registry, catalog);
  }

  /**
   * Like {@link #start(MdnsConfig, String, ServiceCatalog, ServiceRegistry)}, but publishes from
   * another catalog, such as one that is merged with Consul's. The first catalog still decides
   * which node imports an instance.
   */
  public static MdnsBridge start(
      MdnsConfig config,
      String node,
      ServiceCatalog catalog,
      ServiceRegistry registry,
      ServiceCatalog published) {
    requireNonNull(node, "node");
    requireNonNull(catalog, "catalog");
    requireNonNull(registry, "registry");
    var publisher = new Publisher(config, node, catalog, requireNonNull(published, "published"));
    if (config.browse().isEmpty()) {
      deregisterImports(registry);
      return new MdnsBridge(publisher, null);
    }
    return new MdnsBridge(
        publisher, new Importer(config, node, catalog, registry, publisher::hostName));
  }

  /** Deregisters the imports of an earlier run. For a node that no longer imports. */
  public static void deregisterImports(ServiceRegistry registry) {
    for (ServiceInstance instance : registry.registrations()) {
      if (ImportCandidates.isImported(instance)) {
        var unused = registry.deregister(instance.id());
      }
    }
  }

  /** The current status, at most a few seconds old. */
  public MdnsStatus status() {

    return MdnsStatus.of(publisher, importer == null ? Importer.Status.NONE : importer.status());
  }

  /**
   * Sends goodbye packets for published instances and deregisters imported ones. Blocks until the
   * bridge's threads have ended. Idempotent.
   */
  @Override
  public void close() {
    if (importer != null) {
      importer.close();
    }
    publisher.close();
  }
}
