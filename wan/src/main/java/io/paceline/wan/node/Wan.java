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
 * until the node's datacenter has a gateway. Thread-safe.
 */
public interface Wan {
  /**
   * Returns the linked datacenters, without the local one, in failover order: those with a current
   * catalog come first, and ties are broken by the configured order, the round trip and the name.
   */
  List<RemoteDatacenter> datacenters();

  /**
   * Returns the freshness of the list of {@link #datacenters}. After a start it is unknown, until a
   * gateway has found the linked datacenters. Call this method before reading the list.
   */
  Freshness freshness();

  /**
   * Returns the address of the bound WAN port, or empty if this node is not a gateway candidate.
   */
  Optional<InetSocketAddress> address();

  /**
   * Exports services from the given catalog instead of the gossip catalog. Call this method once,
   * when that catalog has loaded; until then, the node does not serve as a gateway. While the
   * catalog is not current, other datacenters use the second gateway, or else mark this datacenter
   * stale.
   *
   * @throws IllegalStateException if {@link WanConfig.Builder#externalSource} is not set, or if
   *     this method was called before
   */
  void exportFrom(ServiceCatalog source);

  /**
   * Returns whether the node has finished starting: it has joined its cluster, knows the linked
   * datacenters, and has the services of {@link WanConfig#imports}. Datacenters that do not respond
   * delay this by at most 20 seconds. Once the node has finished starting, the result stays true.
   * It is also true while the node cannot find its cluster, because there is nothing to wait for
   * then.
   */
  boolean isReady();

  /**
   * Returns the gateways, links and problems. The future fails with {@link IllegalStateException}
   * if the node is closed.
   */
  CompletableFuture<WanStatus> status();
}
