package io.paceline.gossip.cluster;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * Supplies the addresses that a node uses to find its cluster (HashiCorp: go-discover).
 *
 * <p>The node calls the provider at startup and keeps polling it for as long as it runs. It polls
 * every few seconds while no seed is reachable, and otherwise every 15 seconds (less often in large
 * clusters). Each time, it joins any address that does not belong to a known member. An incomplete
 * or outdated list is therefore acceptable, and groups of nodes that started separately eventually
 * merge.
 *
 * <p>Include the node's own address. A node that finds only itself assumes that it is the first
 * member and becomes ready. If the provider returns an empty list or throws, the node waits for the
 * next poll.
 *
 * <p>Implementations may block. After 30 seconds, the call is treated as failed and its thread is
 * interrupted. A node never starts a call until the previous one has returned.
 */
@FunctionalInterface
public interface SeedProvider {
  /**
   * Returns the current seeds, each as {@code HOST} or {@code HOST:PORT}. Malformed entries are
   * skipped. If there are more than 1,024 entries, a random sample of 1,024 is used.
   *
   * @param self the node's advertised address, in case the provider needs to publish it
   * @throws Exception if the seeds are currently unavailable. The exception is logged once a
   *     minute, so its message must not contain secrets
   */
  List<String> seeds(InetSocketAddress self) throws Exception;

  /**
   * Returns the name to use in log messages, which must not contain secrets. Defaults to the class
   * name.
   */
  default String name() {
    return getClass().getName();
  }

  /**
   * Returns whether the seeds may include members of other clusters, for example because the
   * provider lists an entire network. If so, failing to join an address is not an error, and a node
   * that cannot join any address assumes that it is the first member. Such a node must have a key
   * or a label unless it is bound to loopback. Default: false.
   */
  default boolean listsOtherClusters() {
    return false;
  }

  /**
   * Called when the node stops, so that the provider can clean up, for example by unpublishing the
   * node's address. The node waits at most a second and logs any exception. The default
   * implementation does nothing.
   *
   * @throws Exception if the cleanup fails
   */
  default void onStop() throws Exception {}
}
