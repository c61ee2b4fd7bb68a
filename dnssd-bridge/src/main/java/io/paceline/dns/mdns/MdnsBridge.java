package io.paceline.dns.mdns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.dns.internal.Labels;
import io.paceline.dns.mdns.Publications.LocalNode;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.GossipCatalog;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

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

  private MdnsBridge(MdnsConfig config, GossipNode node, ServiceCatalog catalog) {
    Name host = requireNonNull(Labels.prepend(config.hostNameFor(node.name()), Publication.LOCAL));
    publisher =
        new Publisher(
            config, () -> new LocalNode(node.name(), node.address().getAddress(), host), catalog);
    if (config.browse().isEmpty()) {
      importer = null;
      deregisterImports(node.catalog());
    } else {
      importer = new Importer(config, node, publisher::hostName);
    }
  }

  /**
   * Starts a bridge that publishes from the node's catalog. If a link is not available yet, the
   * bridge keeps retrying.
   */
  public static MdnsBridge start(MdnsConfig config, GossipNode node) {
    return start(config, node, node.catalog());
  }

  /**
   * Like {@link #start(MdnsConfig, GossipNode)}, but publishes from another catalog, such as one
   * that is merged with Consul's. Imports are still registered at the node.
   */
  public static MdnsBridge start(MdnsConfig config, GossipNode node, ServiceCatalog catalog) {
    return new MdnsBridge(config, node, requireNonNull(catalog, "catalog"));
  }

  /** Deregisters the imports of an earlier run. For a node that no longer imports. */
  public static void deregisterImports(GossipCatalog catalog) {
    Registrations registrations = new Registrations(catalog);
    if (!registrations.recover().isEmpty()) {
      registrations.reconcile(Map.of());
    }
  }

  /** The current status, at most a few seconds old. */
  public MdnsStatus status() {
    Importer.Status imports = importer == null ? Importer.Status.NONE : importer.status();
    return new MdnsStatus(
        new MdnsStatus.Values(
            publisher.hostName(),
            publisher.published(),
            publisher.rejected(),
            imports.imported(),
            imports.dropped(),
            imports.restarts()));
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
