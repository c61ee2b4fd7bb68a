package io.paceline.gossip.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.common.collect.OrderedMap;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.serf.KeyOperation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A request from a node's owner to its engine. An invalid command is rejected with an {@link
 * IllegalArgumentException} before anything is changed.
 */
public sealed interface Command {
  /**
   * Sent right after startup if the node expects to have peers. Its catalog is then unknown until
   * the cluster's catalog has arrived. {@link Join} and {@link Rejoin} follow.
   */
  record ExpectCluster(boolean hasSeeds, PreviousRun previous) implements Command {}

  /**
   * Stop waiting for seeds and lost peers, and treat the members that respond as the whole cluster.
   */
  record Bootstrap() implements Command {}

  /** The engine is about to be stopped, so its last catalog must not claim to be current. */
  record Stop() implements Command {}

  /**
   * Join through these seeds, and keep trying. The keys are the names for {@link Outbox#resolve}.
   */
  record Join(Map<String, SeedKind> seeds) implements Command {
    public Join {
      seeds = OrderedMap.copyOf(seeds);
    }

    /** Joins through seeds that are written as {@code HOST} or {@code HOST:PORT}. */
    public Join(List<String> hosts) {
      this(hosts, Map.of());
    }

    /** Joins through the given hosts first, and then through the providers. */
    public Join(List<String> hosts, Map<String, SeedKind> providers) {
      this(all(hosts, providers));
    }

    private static Map<String, SeedKind> all(List<String> hosts, Map<String, SeedKind> providers) {
      Map<String, SeedKind> all = new LinkedHashMap<>();
      hosts.forEach(host -> all.put(host, SeedKind.ofHost(host)));
      all.putAll(providers);
      return all;
    }
  }

  /**
   * Ping the former peers of {@link ExpectCluster} by name, and join through those that ack.
   * Retries are frequent while no peer is alive, and occasional afterwards. They stop after a day,
   * because unlike seeds these peers may never return.
   */
  record Rejoin() implements Command {}

  /** Leave gracefully; {@link EngineEvent.LeaveFinished} reports completion. */
  record Leave() implements Command {}

  /** Probe a peer ahead of schedule, unless it is dead or the rate limit is reached. */
  record Probe(String name) implements Command {}

  /** Advertise another address. */
  record Advertise(PeerAddress address) implements Command {}

  /** Replace the local member's tags. */
  record SetTags(Map<String, String> tags) implements Command {
    public SetTags {
      tags = OrderedMap.copyOf(tags);
    }
  }

  /** Register or replace a service of the local node. */
  record Register(ServiceInstance instance) implements Command {}

  /** Deregister a service of the local node by its id; nothing happens if there is none. */
  record Deregister(String id) implements Command {}

  /**
   * Atomically reserve capacity for a batch of local service changes. Only one reservation exists
   * at a time.
   */
  record Reserve(List<ServiceInstance> registered, List<String> deregistered) implements Command {}

  /**
   * Publish the reserved changes. The services are passed again, with their latest check results.
   */
  record PublishReserved(List<ServiceInstance> latest) implements Command {}

  /** Drop the reserved changes. */
  record Release() implements Command {}

  /**
   * Wait until the peers have the local services; {@link EngineEvent.Acknowledged} reports the
   * result.
   *
   * @param token the owner's identifier for this wait
   */
  record AwaitAcks(long token) implements Command {}

  /** The response to {@link EngineEvent.DeliveryAwaited}. */
  record Delivered() implements Command {}

  /** Send a user event to all members. */
  record FireEvent(String name, Bytes payload, boolean coalesce) implements Command {}

  /**
   * Send a query; {@link EngineEvent.QueryProgressed} reports the results.
   *
   * @param token the owner's identifier for this query
   */
  record Ask(long token, QueryRequest request) implements Command {}

  /**
   * Respond to the query with this {@link io.paceline.gossip.serf.ReceivedQuery#number}. The
   * command is rejected with an {@link IllegalStateException} if the query has timed out or already
   * has a response.
   */
  record Respond(long query, Bytes payload) implements Command {}

  /**
   * List or change the keys of all members; {@link EngineEvent.KeysOperated} reports the result.
   *
   * @param token the owner's identifier for this operation
   * @param key the key to operate on, or empty when listing keys
   */
  record OperateKeys(long token, KeyOperation operation, Bytes key) implements Command {}

  /**
   * Mark a failed member as left. If prune is set, also remove the member from all member lists.
   */
  record ForceLeave(String name, boolean prune) implements Command {}
}
