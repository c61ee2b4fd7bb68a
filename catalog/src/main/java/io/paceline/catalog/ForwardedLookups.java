package io.paceline.catalog;

import com.google.auto.value.AutoValue;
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
  /** The datacenters that the servers know, including their own; the last list while they fail. */
  CompletableFuture<List<String>> datacenters();

  /** The instances of a service, in any health. */
  CompletableFuture<List<ServiceEntry>> service(String datacenter, String name);

  /** A node by its name. */
  CompletableFuture<Optional<NodeEntry>> node(String datacenter, String name);

  /** Executes a prepared query. One that does not exist has no instances. */
  CompletableFuture<PreparedQueryResult> preparedQuery(String datacenter, String nameOrId);

  /** What a prepared query has selected. Immutable. */
  @AutoValue
  abstract class PreparedQueryResult {
    PreparedQueryResult() {}

    /** A result from its parts, for implementations. */
    public static PreparedQueryResult of(
        List<ServiceEntry> entries, Optional<Duration> ttl, Freshness freshness) {
      return new AutoValue_ForwardedLookups_PreparedQueryResult(
          List.copyOf(entries), ttl, freshness);
    }

    /** The instances; after a failover, those of another datacenter. */
    public abstract List<ServiceEntry> entries();

    /** The TTL of its DNS records, if the query defines one. */
    public abstract Optional<Duration> ttl();

    /** Not current if gossip makes the selection doubtful. No instances then mean unknown. */
    public abstract Freshness freshness();
  }
}
