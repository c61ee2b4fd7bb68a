package io.paceline.catalog;

import io.paceline.validation.Names;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A whole catalog at one moment. Immutable: a reader that holds one sees a consistent state as long
 * as it likes. Names are compared without regard to ASCII letter case, as in DNS and in Consul.
 *
 * <p>Each part has its own {@link Freshness}, because some sources send only what is requested:
 *
 * <ul>
 *   <li>the lists of services and nodes: {@link #freshness()};
 *   <li>one service: {@link ServiceView#freshness()}, or {@link #freshness(String)} to include the
 *       failover datacenters;
 *   <li>one node: {@link #nodeFreshness};
 *   <li>the contact with the sources, for readiness and monitoring: {@link #sourceFreshness}.
 * </ul>
 *
 * <p>Only {@link #remotes}, {@link #remote} and {@link #failoverOrder} show linked datacenters.
 */
public interface CatalogSnapshot {
  /** Increases with every change of the catalog; 0 is the initial, empty catalog. */
  long version();

  /**
   * Whether {@link #services} and {@link #nodes} are current. If they are not, a name that they
   * lack may still exist.
   */
  Freshness freshness();

  /**
   * The freshness of all sources that could have a service, including the failover datacenters.
   * Only if it is current may a reader say that the service has no instance anywhere.
   */
  default Freshness freshness(String service) {
    return service(service).freshness();
  }

  /**
   * Whether the catalog is in contact with the sources of the local datacenter, whatever it has
   * loaded from them. It differs from {@link #freshness()} for Consul's catalog, which loads the
   * lists only on demand.
   */
  default Freshness sourceFreshness() {
    return freshness();
  }

  /** The freshness of {@link #node}. A node may be known although the list of nodes is not. */
  default Freshness nodeFreshness(String name) {
    return freshness();
  }

  /** The view of one service; a view without entries if it is absent or unknown. */
  ServiceView service(String name);

  /** All services with at least one visible instance, ordered by name. */
  Collection<ServiceView> services();

  /**
   * The services that {@link #services} lacks although they may have instances, as far as their
   * names are known; ordered by name. Their views are unknown, even if the catalog is current.
   */
  default Collection<ServiceView> unknownServices() {
    return List.of();
  }

  /** A visible node by its name. */
  Optional<NodeEntry> node(String name);

  /** All visible nodes, ordered by name. */
  Collection<NodeEntry> nodes();

  /** The linked datacenters with what is imported from them, in failover order. */
  default List<RemoteDatacenter> remotes() {
    return List.of();
  }

  /**
   * Whether {@link #remotes} is complete. It is unknown for some seconds after a start, and for as
   * long as no gateway or join address has responded. A datacenter that it lacks may then exist.
   */
  default Freshness remotesFreshness() {
    return Freshness.CURRENT;
  }

  /**
   * Returns the {@link #remotes} if the service may fail over, and otherwise none. A service that
   * Consul's ACLs protect may not.
   */
  default List<RemoteDatacenter> failoverOrder(String service) {
    return List.of();
  }

  /** A linked datacenter by its name. */
  default Optional<RemoteDatacenter> remote(String datacenter) {
    return remotes().stream().filter(one -> Names.equal(one.name(), datacenter)).findFirst();
  }
}
