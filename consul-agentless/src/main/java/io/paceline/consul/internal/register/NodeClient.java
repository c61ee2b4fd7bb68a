package io.paceline.consul.internal.register;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.ReadConsistency;
import io.paceline.consul.internal.client.ConsulRequest;
import io.paceline.consul.internal.client.ConsulResponse;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.Pending;
import io.paceline.consul.internal.client.Pending.Done;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.DeregisterJson;
import io.paceline.consul.internal.json.NodeServicesJson;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends the HTTP requests that read and write this process's node. */
final class NodeClient {
  private final ServerGroup servers;
  private final NodeClaim node;
  private final Duration deadline;
  private final ConsulToken token;

  /** Creates a client. The deadline applies per request and per server. */
  NodeClient(ServerGroup servers, NodeClaim node, Duration deadline) {
    this(servers, node, deadline, ConsulToken.NONE);
  }

  private NodeClient(ServerGroup servers, NodeClaim node, Duration deadline, ConsulToken token) {
    this.servers = servers;
    this.node = node;
    this.deadline = deadline;
    this.token = token;
  }

  /**
   * Returns a client that uses a service's token, or this process's token if the service has none.
   */
  NodeClient with(ConsulToken serviceToken) {
    return new NodeClient(servers, node, deadline, serviceToken);
  }

  /**
   * Reads the node from the catalog. If the node does not exist, the node name in the result is
   * empty.
   */
  Pending<NodeServicesJson> readNode(ReadConsistency consistency) {
    return read(consistency, "catalog").map(response -> response.as(NodeServicesJson.class));
  }

  Pending<List<CheckJson>> readChecks(ReadConsistency consistency) {
    return read(consistency, "health").map(response -> response.asList(CheckJson.class));
  }

  private Pending<ConsulResponse> read(ReadConsistency consistency, String api) {
    return servers
        .send(ConsulRequest.get(deadline, api, "node", node.name()).with(consistency))
        .recover(
            e ->
                e.kind() == Kind.NOT_FOUND // some proxies report a missing node this way
                    ? Pending.of(new ConsulResponse(200, "null", ConsulResponse.Headers.NONE))
                    : Pending.failed(e));
  }

  /** Writes the node, its liveness check and an optional service in a single Raft entry. */
  Pending<Done> writeNode(LivenessCheck liveness, @Nullable ServiceInstance service) {
    return put(NodeJsonFactory.registerNode(node, liveness, service), "catalog", "register");
  }

  Pending<Done> writeCheck(CheckJson check) {
    return put(NodeJsonFactory.registerCheck(node, check), "catalog", "register");
  }

  /**
   * Writes a service with its checks. Services are not batched, because a transaction would drop
   * tagged addresses, check types and check intervals.
   */
  Pending<Done> writeService(ServiceInstance service) {
    return put(NodeJsonFactory.registerService(node, service), "catalog", "register");
  }

  Pending<Done> removeService(String id) {
    return remove(id, "");
  }

  Pending<Done> removeCheck(String id) {
    return remove("", id);
  }

  /** Removes the node with its services, checks and session, in one Raft entry. */
  Pending<Done> removeNode() {
    return remove("", "");
  }

  /**
   * Deregisters a service, check or node. If the service's token is denied, retries with this
   * process's token. Service tokens are often deleted along with the service, and deregistering
   * requires only the {@code node:write} permission.
   */
  private Pending<Done> remove(String serviceId, String checkId) {
    return put(new DeregisterJson(node.name(), "", serviceId, checkId), "catalog", "deregister")
        .recover(
            e ->
                e.kind() == Kind.DENIED && token.isPresent()
                    ? with(ConsulToken.NONE).remove(serviceId, checkId)
                    : Pending.failed(e));
  }

  private Pending<Done> put(Object body, String... path) {
    return servers
        .send(ConsulRequest.put(deadline, ConsulJson.write(body), path).with(token))
        .map(response -> Done.DONE);
  }
}
