package io.paceline.gossip.wan;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceCatalog;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A node's connection to other datacenters; see {@code docs/reference/datacenters.md}. It is idle
 * until the node's pool has a gateway. Safe for use by many threads.
 */
public interface Wan {
  /**
   * Returns the linked datacenters, without the local one, in failover order: the current ones
   * first, then by the configured order, round trip and name.
   */
  List<RemoteDatacenter> datacenters();

  /**
   * Returns whether {@link #datacenters} is complete. That is unknown after a start, until a
   * gateway has found the linked datacenters. Read it before the list.
   */
  Freshness freshness();

  /** The bound WAN port; absent unless this node is a candidate for gateway. */
  Optional<InetSocketAddress> address();

  /**
   * Exports from this catalog instead of the gossip catalog. Call it once, when the catalog has
   * loaded: the node does not serve as a gateway before. While it is not current, other datacenters
   * use the second gateway, or else mark this datacenter stale.
   *
   * @throws IllegalStateException without {@link WanConfig.Builder#externalSource}, or on a second
   *     call
   */
  void exportFrom(ServiceCatalog source);

  /**
   * Whether the start is over: the node has joined its pool, knows the linked datacenters, and has
   * the services of {@link WanConfig#imports}. Datacenters that do not respond delay it by 20
   * seconds at most. Once that is so, it stays true. It is also true while the node cannot find its
   * pool, because it then has nothing to wait for.
   */
  boolean isReady();

  /** The gateways, links and problems. Fails with {@link IllegalStateException} once closed. */
  CompletableFuture<WanStatus> status();
}
