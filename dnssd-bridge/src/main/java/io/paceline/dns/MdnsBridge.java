package io.paceline.dns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.registry.local.OriginRegistry;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.common.validation.RequiredLibraries;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.dns.mdns.MdnsDriver;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Publishes selected services of the local node by multicast DNS (RFC 6762), and imports selected
 * service types from the link into the catalog. Instances that a member of the cluster has
 * published are not imported.
 *
 * <p>It runs on one daemon thread. Thread-safe.
 */
public final class MdnsBridge implements AutoCloseable {
  private final MdnsDriver driver;

  private MdnsBridge(MdnsDriver driver) {
    this.driver = driver;
  }

  /**
   * Starts a bridge. If a link is not available yet, the bridge keeps retrying.
   *
   * @param node the name of the local node in the catalog
   * @param catalog the catalog with the instances to publish. It must show the registry's services
   * @param registry the local node's registry, which receives the imported instances
   */
  public static MdnsBridge start(
      MdnsConfig config, String node, ServiceCatalog catalog, ServiceRegistry registry) {
    return start(config, node, catalog, registry, services -> {});
  }

  /**
   * Like {@link #start(MdnsConfig, String, ServiceCatalog, ServiceRegistry)}, and also reports
   * which imports may be incomplete.
   *
   * @param incomplete receives the browsed services whose imports may be incomplete, initially and
   *     after each change. It must not block. Pass them to {@code
   *     DefaultGossipNode.setIncompleteServices}, so that no member reports such a service as
   *     absent
   */
  public static MdnsBridge start(
      MdnsConfig config,
      String node,
      ServiceCatalog catalog,
      ServiceRegistry registry,
      Consumer<Set<String>> incomplete) {
    RequiredLibraries.of("multicast DNS")
        .require("dnsjava", "dnsjava", "org.xbill.DNS.Name")
        .require("org.jmdns", "jmdns", "javax.jmdns.JmDNS");
    requireNonNull(node, "node");
    requireNonNull(catalog, "catalog");
    requireNonNull(registry, "registry");
    requireNonNull(incomplete, "incomplete");
    if (config.browse().isEmpty()) {
      deregisterImports(registry);
    }
    return new MdnsBridge(new MdnsDriver(config, node, catalog, registry, incomplete));
  }

  /**
   * Deregisters the instances that an earlier run has imported. Call it on a node that no longer
   * imports.
   */
  public static void deregisterImports(ServiceRegistry registry) {
    var unused = new OriginRegistry(registry, Origin.Kind.MDNS).deregisterRestored();
  }

  /** Returns the current status, which is at most a few seconds old. */
  public MdnsStatus status() {
    return MdnsStatus.of(driver);
  }

  /**
   * Sends goodbye packets for published instances and deregisters imported ones. Blocks until the
   * bridge's thread has ended. Idempotent.
   */
  @Override
  public void close() {
    driver.close();
  }
}
