package io.paceline.consul.reap;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.config.ReaperConfig;
import io.paceline.consul.mapping.LenientJson;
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
record PeerRecord(String member, JsonObject node, Optional<JsonObject> liveness) {
  /**
   * What is written back of a check as it was read. A transaction refuses other fields that a read
   * shows; the definition is not among those, and the member writes it again when it comes back.
   */
  private static final List<String> CHECK_FIELDS =
      List.of(
          "Node", "CheckID", "Name", "Notes", "ServiceID", "ServiceName", "Type", "ModifyIndex");

  /** The timeout per request. A server that failed with the member must not delay failover. */
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The record, or null if there is none that peers of this cluster may touch. */
  static @Nullable PeerRecord read(
      ServerGroup servers, ReaperConfig config, String member, ReadConsistency consistency)
      throws ConsulException {
    String name = NodeIdentity.of(config.prefix(), member).name();
    JsonObject node =
        LenientJson.object(LenientJson.object(get(servers, consistency, "catalog", name)), "Node");
    Map<String, String> meta = LenientJson.texts(node, "Meta");
    if (!member.equals(meta.get("member")) || !config.cluster().equals(meta.get("gossip"))) {
      return null;
    }
    return new PeerRecord(
        member, node, liveness(member, get(servers, consistency, "health", name)));
  }

  private static JsonElement get(
      ServerGroup servers, ReadConsistency consistency, String what, String name)
      throws ConsulException {
    ConsulRequest request = ConsulRequest.get(DEADLINE, what, "node", name);
    return servers.call(request.with(consistency)).json();
  }

  private static Optional<JsonObject> liveness(String member, JsonElement checks) {
    for (JsonElement element : LenientJson.array(checks)) {
      JsonObject check = LenientJson.object(element);
      if (LenientJson.text(check, "CheckID").equals(NodeIdentity.livenessId(member))) {
        return Optional.of(check);
      }
    }
    return Optional.empty();
  }

  long incarnation() {
    return NodeIdentity.incarnation(LenientJson.texts(node, "Meta"));
  }

  boolean isCritical() {
    return liveness.map(check -> LenientJson.text(check, "Status").equals("critical")).orElse(true);
  }

  /** Turns the liveness critical unless it was written since it was read. */
  void turnCritical(ServerGroup servers) throws ConsulException {
    JsonObject read = liveness.orElseThrow();
    JsonObject check = new JsonObject();
    for (String field : CHECK_FIELDS) {
      check.add(field, read.get(field));
    }
    check.addProperty("Status", "critical");
    check.addProperty("Output", "gossip: declared dead");
    transact(servers, "Check", "cas", check);
  }

  /** Removes the node with all that is on it, unless it was written since it was read. */
  void remove(ServerGroup servers) throws ConsulException {
    JsonObject reference = new JsonObject();
    for (String key : new String[] {"ID", "Node", "ModifyIndex"}) {
      reference.add(key, node.get(key));
    }
    transact(servers, "Node", "delete-cas", reference);
  }

  private static void transact(ServerGroup servers, String what, String verb, JsonObject content)
      throws ConsulException {
    JsonObject inner = new JsonObject();
    inner.addProperty("Verb", verb);
    inner.add(what, content);
    JsonObject operation = new JsonObject();
    operation.add(what, inner);
    JsonArray operations = new JsonArray();
    operations.add(operation);
    servers.call(ConsulRequest.put(DEADLINE, operations.toString(), "txn"));
  }
}
