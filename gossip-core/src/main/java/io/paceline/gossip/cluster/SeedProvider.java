package io.paceline.gossip.cluster;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * Lists the addresses at which a node may find members of its cluster (HashiCorp: go-discover).
 *
 * <p>A node calls the provider for as long as it runs: at startup, every few seconds while no seed
 * is reachable, and otherwise every 15 seconds, less often in a large cluster. It joins each listed
 * address that does not belong to a known member. The list may therefore be incomplete or outdated,
 * and parts of a cluster that started separately merge later.
 *
 * <p>Include the node's own address. A node that finds only that address is the first of its
 * cluster, and is ready. If the provider returns an empty list or throws, the node waits for a
 * later call.
 *
 * <p>Each node makes one call at a time, on a thread that may block. After 30 seconds the call
 * counts as failed, and the thread is interrupted. The next call starts only when the previous one
 * has returned.
 */
@FunctionalInterface
public interface SeedProvider {
  /**
   * Returns the current seeds, each as {@code HOST} or {@code HOST:PORT}. Malformed entries are
   * skipped. If the list has more than 1,024 entries, 1,024 of them are chosen at random.
   *
   * @param self the address that the node advertises, for a provider that publishes it
   * @throws Exception if the seeds are currently unavailable. The exception is logged once a
   *     minute, so its message must not contain secrets
   */
  List<String> seeds(InetSocketAddress self) throws Exception;

  /**
   * Returns the name to use in log lines. It must not contain secrets. Default: the name of the
   * class.
   */
  default String name() {
    return getClass().getName();
  }

  /**
   * Returns whether the list may also contain members of other clusters, as a list of a whole
   * network does. If so, an address that cannot be joined is not an error, and a node that cannot
   * join any address is the first of its cluster. Unless it is bound to loopback, such a node needs
   * a key or a label. Default: false.
   */
  default boolean listsOtherClusters() {
    return false;
  }

  /**
   * Called when the node stops, for example to withdraw its address. The node waits for at most a
   * second, and logs any exception. The default implementation does nothing.
   *
   * @throws Exception if the cleanup fails
   */
  default void onStop() throws Exception {}
}
