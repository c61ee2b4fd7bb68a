package io.paceline.internal.wiring;

import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.consul.internal.client.FailoverClient;
import io.paceline.gossip.cluster.Metric;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The servers with which this process registers its services, and whose catalog it reads. They are
 * either the Consul servers ({@link ConsulIntegration}) or Paceline agents ({@link
 * AgentIntegration}). Thread-safe.
 */
interface RemoteRegistry {
  /** Returns the client for the servers. */
  FailoverClient client();

  /** Returns the servers' catalog, or empty if lookups use gossip instead. */
  Optional<DefaultServiceCatalog> catalog();

  /** Returns the name of this process's node in {@link #catalog}, if it differs from our own. */
  Optional<String> nodeInCatalog();

  /** Returns the ID that a local instance has in {@link #catalog}. */
  String idInCatalog(String id);

  /** Returns the datacenter, if it was not settled at startup and the catalog now shows it. */
  Optional<String> discoveredDatacenter();

  List<Metric> metrics();

  /** Starts registering the local services, and keeps them registered. */
  void register();

  /** Registers the local services at this process's current address. */
  void updateAddress();

  /** Drains the local services and deregisters them. Blocks for a few seconds at most. */
  void leave();

  /** Like {@link #leave}, but does not block. */
  CompletableFuture<Void> leaveAsync();

  /** Stops writing, without deregistering anything. The catalog stays readable. */
  void stopWriting();
}
