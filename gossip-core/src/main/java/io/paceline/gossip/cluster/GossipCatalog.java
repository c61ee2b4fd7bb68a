package io.paceline.gossip.cluster;

import io.paceline.catalog.RoundTrips;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.selection.ServiceChooser;

/**
 * The service catalog shared by the Paceline nodes of a cluster, and the registry of the local
 * node's services. Services of a member that failed or left are not shown. Safe for use by many
 * threads.
 *
 * <p>Code chained to a future runs on a shared daemon thread unless it names another executor.
 */
public interface GossipCatalog extends ServiceCatalog, ServiceRegistry {
  /**
   * A builder for a chooser of a service's instances. It is preconfigured with the {@link
   * #roundTrips}, and with this node's name for subsetting large services.
   */
  ServiceChooser.Builder chooser(String service);

  /**
   * Estimated round trips from this node to its peers, from network coordinates (Vivaldi). While in
   * use, they are at most a second old. There is no estimate for a peer that has not acked a ping
   * from this node, or that does not run Serf. A closed node keeps its last estimates.
   */
  RoundTrips roundTrips();

  /**
   * Estimated round trips from another member, using the coordinates known to this node. There are
   * no estimates if that member is unknown or has not acked a ping from this node.
   *
   * @param member the member's exact name
   */
  RoundTrips roundTrips(String member);
}
