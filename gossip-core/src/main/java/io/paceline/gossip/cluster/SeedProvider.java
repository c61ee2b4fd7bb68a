package io.paceline.gossip.cluster;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * Lists the addresses at which a node may find members of its cluster (Hashicorp: go-discover).
 *
 * <p>A node asks for as long as it runs: at its start, every few seconds while it reaches no seed,
 * and otherwise every 15 seconds, less often in a large cluster. It joins each listed address that
 * belongs to no member. So a list may be incomplete or outdated, and parts of a cluster that
 * started apart merge later.
 *
 * <p>Include the node's own address. A node that finds only that address is the first of its
 * cluster, and is ready. After an empty list or an exception, it waits for a later call.
 *
 * <p>Each node makes one call at a time, on a thread that may block. After 30 seconds the call
 * counts as failed and the thread is interrupted; the next call waits until it has returned.
 */
@FunctionalInterface
public interface SeedProvider {
  /**
   * The current seeds, {@code HOST} or {@code HOST:PORT} each. Malformed entries are skipped. Of a
   * longer list, 1,024 entries are chosen at random.
   *
   * @param self the address that the node advertises, for a provider that publishes it
   * @throws Exception if the seeds are unknown at the moment. It is logged once a minute, so its
   *     message must contain no secret
   */
  List<String> seeds(InetSocketAddress self) throws Exception;

  /** The name in log lines, without secrets. Default: the name of the class. */
  default String name() {
    return getClass().getName();
  }

  /**
   * Whether the list also has members of other clusters, as that of a whole network does. An
   * address that cannot be joined is then no error, and a node that can join none is the first of
   * its cluster. Beyond loopback, such a node needs a key or a label. Default: false.
   */
  default boolean listsOtherClusters() {
    return false;
  }

  /**
   * Called when the node stops, for instance to withdraw its address. The node waits for a second
   * at most, and logs an exception. Default: nothing.
   *
   * @throws Exception if that failed
   */
  default void onStop() throws Exception {}
}
