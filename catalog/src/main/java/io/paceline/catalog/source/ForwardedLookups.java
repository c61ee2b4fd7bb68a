package io.paceline.catalog.source;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lookups that no snapshot has, and that Consul's servers answer one by one: prepared queries, and
 * the datacenters that the servers are federated with. A result may be a second old.
 *
 * <p>Each future completes within two seconds, on a shared thread. It fails if the answer is not
 * known. An empty datacenter stands for the local one. Thread-safe; no method blocks.
 */
public interface ForwardedLookups {
  /**
   * Returns the datacenters that the servers know, including their own. While the servers fail, it
   * returns the last list.
   */
  CompletableFuture<List<String>> datacenters();

  /** Returns the instances of a service, in any health. */
  CompletableFuture<List<ServiceEntry>> service(String datacenter, String name);

  /** Returns the node with the given name. */
  CompletableFuture<Optional<NodeEntry>> node(String datacenter, String name);

  /** Executes a prepared query. A query that does not exist has no instances. */
  CompletableFuture<PreparedQueryResult> preparedQuery(String datacenter, String nameOrId);

  /**
   * What a prepared query has selected.
   *
   * @param entries the instances; after a failover, those of another datacenter
   * @param ttl the TTL of its DNS records, if the query defines one
   * @param freshness not current if gossip makes the selection doubtful. An empty list then means
   *     unknown, not absent
   */
  record PreparedQueryResult(
      List<ServiceEntry> entries, Optional<Duration> ttl, Freshness freshness) {
    public PreparedQueryResult {
      entries = List.copyOf(entries);
    }
  }
}
