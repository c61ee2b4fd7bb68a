package io.paceline.consul.reap;

import io.paceline.catalog.HealthStatus;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.json.CheckJson;
import io.paceline.consul.json.ConsulJson;
import io.paceline.consul.json.NodeJson;
import io.paceline.consul.json.NodeServicesJson;
import io.paceline.consul.json.SessionJson;
import io.paceline.consul.json.TxnOpJson;
import io.paceline.consul.mapping.NodeIdentity;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.List;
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

  /** The members that have a node in Consul, as any server knows them. */
  static List<String> listMembers(ServerGroup servers, ReaperConfig config) throws ConsulException {
    ConsulRequest request =
        ConsulRequest.get(servers.requestDeadline(), "catalog", "nodes")
            .with("node-meta", "agentless:paceline")
            .with(ReadConsistency.STALE);
    return servers.call(request).asList(NodeJson.class).stream()
        .flatMap(node -> memberOf(node, config).stream())
        .toList();
  }

  /** Absent unless peers of this cluster may touch the node. */
  private static Optional<String> memberOf(NodeJson node, ReaperConfig config) {
    return Optional.ofNullable(node.meta().get("member"))
        .filter(member -> config.cluster().equals(node.meta().get("gossip")))
        .filter(member -> node.node().equals(nodeName(config, member)));
  }

  /**
   * Whether the member's process has renewed its session lately.
   *
   * @throws ConsulException {@code DENIED} if the node has sessions that the token may not read
   */
  static boolean hasSession(ServerGroup servers, ReaperConfig config, String member)
      throws ConsulException {
    ConsulResponse response = get(servers, "session", nodeName(config, member));
    if (response.headers().filteredByAcls()) {
      throw new ConsulException(Kind.DENIED, "ACLs hide the sessions of its node");
    }
    return response.asList(SessionJson.class).stream()
        .anyMatch(session -> session.name().equals(NodeIdentity.sessionName(member)));
  }

  /** The record, or null if there is none that peers of this cluster may touch. */
  static @Nullable PeerRecord read(ServerGroup servers, ReaperConfig config, String member)
      throws ConsulException {
    String name = nodeName(config, member);
    // The check is read first. If the member registers in between, its node shows that.
    Optional<CheckJson> liveness =
        get(servers, "health", name).asList(CheckJson.class).stream()
            .filter(check -> check.checkId().equals(NodeIdentity.livenessId(member)))
            .findFirst();
    NodeJson node = get(servers, "catalog", name).as(NodeServicesJson.class).node();
    return memberOf(node, config).equals(Optional.of(member))
        ? new PeerRecord(node, liveness)
        : null;
  }

  private static String nodeName(ReaperConfig config, String member) {
    return NodeIdentity.of(config.prefix(), member).name();
  }

  private static ConsulResponse get(ServerGroup servers, String api, String node)
      throws ConsulException {
    return servers.call(
        ConsulRequest.get(DEADLINE, api, "node", node).with(ReadConsistency.CONSISTENT));
  }

  /** Changes with each registration. The incarnation starts again when the node is removed. */
  long version() {
    return node.modifyIndex();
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
