package io.paceline.gossip;

import io.paceline.service.ServiceCatalog;
import io.paceline.service.checks.ServiceRegistry;
import io.paceline.service.selection.RoundTrips;
import io.paceline.service.selection.ServiceChooser;

/**
 * The service catalog that the Paceline nodes of a cluster share, and the local node's own part of
 * it. Services of a member that failed or left are not shown. Safe for use by many threads.
 *
 * <p>Code chained to a future runs on the JVM's common pool unless it names another executor.
 */
public interface GossipCatalog extends ServiceCatalog, ServiceRegistry {
  /**
   * A way to choose instances of a service. It knows which nodes left on purpose and how far each
   * is ({@link #roundTrips}), and its subset of a large service is this node's own.
   */
  ServiceChooser.Builder chooser(String service);

  /**
   * Estimates of the round trip from this node to others, by network coordinates (Vivaldi); at most
   * a second old while they are in use. Nothing is known of a node that has not answered a ping of
   * this one, nor of members that are not Serf's. Of a closed node they stay what they were.
   */
  RoundTrips roundTrips();

  /**
   * The same from another member's point of view, by the coordinates that this node knows: nothing
   * is known if that member has not answered a ping of this node, nor of strangers.
   *
   * @param member its name, exactly
   */
  RoundTrips roundTrips(String member);
}
