package io.paceline.catalog;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * An immutable, consistent point-in-time view of a whole catalog. Names are compared ignoring ASCII
 * case, as in DNS and Consul.
 *
 * <p>Each part has its own {@link Freshness}, because some sources send data only on request:
 *
 * <ul>
 *   <li>the service and node lists: {@link #freshness()};
 *   <li>one service: {@link ServiceView#freshness()};
 *   <li>one node: {@link #nodeFreshness};
 *   <li>connectivity to the source, for readiness and monitoring: {@link #sourceFreshness}.
 * </ul>
 */
public interface CatalogSnapshot {
  /**
   * Returns the version, which increases with every change. The initial, empty catalog has version
   * 0.
   */
  long version();

  /**
   * Returns the freshness of {@link #services} and {@link #nodes}. If it is not current, the lists
   * may be incomplete.
   */
  Freshness freshness();

  /**
   * Returns the freshness of the connection to the catalog's source, regardless of what has been
   * loaded. For Consul, this differs from {@link #freshness()}, because the service and node lists
   * are loaded on demand.
   */
  default Freshness sourceFreshness() {
    return freshness();
  }

  /**
   * Returns why services may be running that this catalog cannot learn of, even if it is current.
   * For example, a member whose seeds do not respond becomes a cluster of one, and names a seed
   * here. Like {@link Freshness#reason}, the text is meant for error messages, may change in any
   * release, and contains no secret.
   */
  default Optional<String> problem() {
    return Optional.empty();
  }

  /**
   * Returns the freshness of {@link #node}. A single node may be known even if the list of nodes is
   * not.
   */
  default Freshness nodeFreshness(String name) {
    return freshness();
  }

  /**
   * Returns the view of one service. The view has no entries if the service is absent or unknown.
   */
  ServiceView service(String name);

  /** Returns all services with at least one visible instance, ordered by name. */
  Collection<ServiceView> services();

  /**
   * Returns the services that are known by name and may have instances, but are missing from {@link
   * #services}. The result is ordered by name. Their views are unknown even if the catalog is
   * current.
   */
  default Collection<ServiceView> unknownServices() {
    return List.of();
  }

  /** Returns the node with the given name, if it is visible. */
  Optional<NodeEntry> node(String name);

  /** Returns all visible nodes, ordered by name. */
  Collection<NodeEntry> nodes();
}
