package io.paceline.consul.reap;

import io.paceline.catalog.HealthStatus;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.config.ReaperConfig;
import io.paceline.consul.json.CheckJson;
import io.paceline.consul.json.ConsulJson;
import io.paceline.consul.json.NodeJson;
import io.paceline.consul.json.NodeServicesJson;
import io.paceline.consul.json.TxnOpJson;
import io.paceline.consul.mapping.NodeIdentity;
import io.paceline.consul.status.ConsulException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A peer's node in Consul's catalog, and the fenced writes to it. Only the member itself ever
 * writes "passing". Peers mark it critical or remove it, only if the record is unchanged since they
 * read it.
 *
 * @param node as in {@code /v1/catalog/node}
 * @param liveness as in {@code /v1/health/node}; absent if the node has none
 */
record PeerRecord(NodeJson node, Optional<CheckJson> liveness) {
  /** The timeout per request. A server that failed with the member must not delay failover. */
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The record, or null if there is none that peers of this cluster may touch. */
  static @Nullable PeerRecord read(
      ServerGroup servers, ReaperConfig config, String member, ReadConsistency consistency)
      throws ConsulException {
    String name = NodeIdentity.of(config.prefix(), member).name();
    NodeJson node = get(servers, consistency, "catalog", name).as(NodeServicesJson.class).node();
    Map<String, String> meta = node.meta();
    if (!member.equals(meta.get("member")) || !config.cluster().equals(meta.get("gossip"))) {
      return null;
    }
    Optional<CheckJson> liveness =
        get(servers, consistency, "health", name).asList(CheckJson.class).stream()
            .filter(check -> check.checkId().equals(NodeIdentity.livenessId(member)))
            .findFirst();
    return new PeerRecord(node, liveness);
  }

  private static ConsulResponse get(
      ServerGroup servers, ReadConsistency consistency, String api, String name)
      throws ConsulException {
    return servers.call(ConsulRequest.get(DEADLINE, api, "node", name).with(consistency));
  }

  long incarnation() {
    return NodeIdentity.incarnation(node.meta());
  }

  boolean isCritical() {
    return liveness.map(check -> check.is(HealthStatus.CRITICAL)).orElse(true);
  }

  /**
   * Turns the liveness critical unless it was written since it was read. That drops its definition,
   * which the member writes again when it comes back.
   */
  void turnCritical(ServerGroup servers) throws ConsulException {
    CheckJson dead =
        liveness.orElseThrow().withResult(HealthStatus.CRITICAL, "gossip: declared dead");
    transact(servers, TxnOpJson.compareAndSet(dead));
  }

  /** Removes the node with all that is on it, unless it was written since it was read. */
  void remove(ServerGroup servers) throws ConsulException {
    transact(servers, TxnOpJson.compareAndDelete(node));
  }

  private static void transact(ServerGroup servers, TxnOpJson operation) throws ConsulException {
    servers.call(ConsulRequest.put(DEADLINE, ConsulJson.write(List.of(operation)), "txn"));
  }
}
