package io.paceline.gossip.wan;

import io.paceline.catalog.RemoteCatalogs;
import io.paceline.catalog.ServiceCatalog;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A node's connection to other datacenters; see {@code docs/datacenters.md}. It is idle until the
 * node's pool has a gateway. Safe for use by many threads.
 */
public interface Wan extends RemoteCatalogs {
  /** The bound WAN port; absent unless this node is a candidate for gateway. */
  Optional<InetSocketAddress> address();

  /**
   * Exports from this catalog instead of the gossip catalog. Call it once, when the catalog has
   * loaded: the node does not serve as a gateway before. While it reports {@link
   * ServiceCatalog#staleness}, other datacenters use the second gateway, or else mark this
   * datacenter stale.
   *
   * @throws IllegalStateException without {@link WanConfig.Builder#externalSource}, or on a second
   *     call
   */
  void exportFrom(ServiceCatalog source);

  /** The gateways, links and problems. Fails with {@link IllegalStateException} once closed. */
  CompletableFuture<WanStatus> status();
}
