package io.paceline.catalog.internal.source;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Forwards lookups to the Consul servers when they cannot be answered from a snapshot. This covers
 * prepared queries and reads from WAN-federated datacenters. Results may be up to a second old.
 *
 * <p>Each future completes on a shared thread within two seconds, or fails if the answer cannot be
 * determined. An empty datacenter name means the local datacenter. Thread-safe and non-blocking.
 */
public interface ForwardedLookups {
  /**
   * Returns the datacenters known to the Consul servers, including their own. During a server
   * outage, returns the last known list.
   */
  CompletableFuture<List<String>> datacenters();

  /** Returns the instances of a service, regardless of health. */
  CompletableFuture<List<ServiceEntry>> service(String datacenter, String name);

  /**
   * Returns the instances of all services, regardless of health. This can take as long as a request
   * to Consul may, because the response has the datacenter's whole catalog.
   */
  CompletableFuture<List<ServiceEntry>> instances(String datacenter);

  /** Returns the node with the given name. */
  CompletableFuture<Optional<NodeEntry>> node(String datacenter, String name);

  /** Returns the names of the local services that have an instance with this transport. */
  CompletableFuture<List<String>> servicesWith(Transport transport);

  /** Returns the names of the local services that have an instance with this IP address. */
  CompletableFuture<List<String>> servicesAt(String address);

  /** Returns the names of the local nodes with this IP address. */
  CompletableFuture<List<String>> nodesAt(String address);

  /** Executes a prepared query. The result is empty if the query does not exist. */
  CompletableFuture<PreparedQueryResult> preparedQuery(String datacenter, String nameOrId);

  /**
   * The result of a prepared query.
   *
   * @param entries the instances, which come from another datacenter if the query failed over
   * @param ttl the DNS TTL, if the query defines one
   */
  record PreparedQueryResult(List<ServiceEntry> entries, Optional<Duration> ttl) {
    public PreparedQueryResult {
      entries = List.copyOf(entries);
    }
  }
}
