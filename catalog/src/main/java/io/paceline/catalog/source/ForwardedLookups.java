package io.paceline.catalog.source;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lookups that are forwarded to the Consul servers because snapshots cannot answer them: prepared
 * queries and reads of WAN-federated datacenters. Results may be up to a second old.
 *
 * <p>Each future completes within two seconds, on a shared thread. It fails if the answer is not
 * known. An empty datacenter stands for the local one. Thread-safe; no method blocks.
 */
public interface ForwardedLookups {
  /**
   * Returns the datacenters that the servers know, including their own. During a server outage, it
   * returns the last known list.
   */
  CompletableFuture<List<String>> datacenters();

  /** Returns the instances of a service, regardless of health. */
  CompletableFuture<List<ServiceEntry>> service(String datacenter, String name);

  /** Returns the node with the given name. */
  CompletableFuture<Optional<NodeEntry>> node(String datacenter, String name);

  /** Executes a prepared query. A query that does not exist has no instances. */
  CompletableFuture<PreparedQueryResult> preparedQuery(String datacenter, String nameOrId);

  /**
   * The result of a prepared query.
   *
   * @param entries the instances. After a failover, they come from another datacenter
   * @param ttl the TTL of the DNS records, if the query defines one
   * @param freshness the result's freshness, which is not current if gossip suggests that the
   *     result is outdated. An empty list then means unknown, not absent
   */
  record PreparedQueryResult(
      List<ServiceEntry> entries, Optional<Duration> ttl, Freshness freshness) {
    public PreparedQueryResult {
      entries = List.copyOf(entries);
    }
  }
}
