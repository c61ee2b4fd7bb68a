package io.paceline.consul.register;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.json.CheckJson;
import io.paceline.consul.json.ConsulJson;
import io.paceline.consul.json.DeregisterJson;
import io.paceline.consul.json.NodeServicesJson;
import io.paceline.consul.json.RegisterJson;
import io.paceline.consul.json.TxnOpJson;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes this process's node: as few raft entries as possible, which is one per request. Requests
 * block; not thread-safe.
 */
final class NodeWriter {
  /** Consul takes 128 operations; older servers 64. */
  private static final int OPERATIONS_MAX = 64;

  private final ServerGroup servers;
  private final OwnNode node;
  private final Duration deadline;
  private final Cancellation cancellation;
  private final ConsulToken token;

  /**
   * @param deadline of each request at each server
   */
  NodeWriter(ServerGroup servers, OwnNode node, Duration deadline, Cancellation cancellation) {
    this(servers, node, deadline, cancellation, ConsulToken.NONE);
  }

  private NodeWriter(
      ServerGroup servers,
      OwnNode node,
      Duration deadline,
      Cancellation cancellation,
      ConsulToken token) {
    this.servers = servers;
    this.node = node;
    this.deadline = deadline;
    this.cancellation = cancellation;
    this.token = token;
  }

  /** A writer that uses a service's token, if that is present. */
  NodeWriter with(ConsulToken ofService) {
    return new NodeWriter(servers, node, deadline, cancellation, ofService);
  }

  /** What the catalog says of our node; its name is empty if there is none. */
  NodeServicesJson readNode(ReadConsistency consistency) throws ConsulException {
    return read(consistency, "catalog").as(NodeServicesJson.class);
  }

  List<CheckJson> readChecks(ReadConsistency consistency) throws ConsulException {
    return read(consistency, "health").asList(CheckJson.class);
  }

  private ConsulResponse read(ReadConsistency consistency, String api) throws ConsulException {
    try {
      ConsulRequest request = ConsulRequest.get(deadline, api, "node", node.name());
      return servers.call(request.with(consistency), cancellation);
    } catch (ConsulException e) {
      if (e.kind() == Kind.NOT_FOUND) { // how some proxies put it
        return new ConsulResponse(200, "null", ConsulResponse.Headers.NONE);
      }
      throw e;
    }
  }

  /** The node, its liveness and possibly a service, in one entry. */
  void writeNode(long incarnation, @Nullable ServiceInstance service) throws ConsulException {
    register(() -> node.registration(incarnation, service));
  }

  void writeCheck(CheckJson check) throws ConsulException {
    register(() -> node.update(check));
  }

  /** One entry for one service, a transaction for more. */
  void writeServices(List<ServiceInstance> services) throws ConsulException {
    if (services.size() == 1) {
      register(() -> node.update(services.get(0)));
      return;
    }
    List<TxnOpJson> batch = new ArrayList<>();
    for (ServiceInstance service : services) {
      if (!service.taggedAddresses().isEmpty()) { // a transaction of Consul 1.14 drops them
        register(() -> node.update(service));
        continue;
      }
      List<TxnOpJson> operations = node.operations(service);
      if (batch.size() + operations.size() > OPERATIONS_MAX && !batch.isEmpty()) {
        put(batch, "txn");
        batch.clear();
      }
      batch.addAll(operations);
    }
    if (!batch.isEmpty()) {
      put(batch, "txn");
    }
  }

  /** Retries without a field if the servers reject it as unknown. */
  private void register(Supplier<RegisterJson> body) throws ConsulException {
    while (true) {
      try {
        put(body.get(), "catalog", "register");
        return;
      } catch (ConsulException e) {
        if (!servers.dropsUnknownField(e, OwnNode.DROPPABLE)) {
          throw e;
        }
      }
    }
  }

  void removeService(String id) throws ConsulException {
    remove(id, "");
  }

  void removeCheck(String id) throws ConsulException {
    remove("", id);
  }

  /** The node with all that is on it, and its session: one raft entry. */
  void removeNode() throws ConsulException {
    remove("", "");
  }

  /** The token of a service is often deleted with it. The right to write the node is enough. */
  private void remove(String serviceId, String checkId) throws ConsulException {
    try {
      put(new DeregisterJson(node.name(), "", serviceId, checkId), "catalog", "deregister");
    } catch (ConsulException e) {
      if (e.kind() != Kind.DENIED || !token.isPresent()) {
        throw e;
      }
      with(ConsulToken.NONE).remove(serviceId, checkId);
    }
  }

  private void put(Object body, String... path) throws ConsulException {
    servers.call(
        ConsulRequest.put(deadline, ConsulJson.write(body), path).with(token), cancellation);
  }
}
