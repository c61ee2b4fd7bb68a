package io.paceline.consul.model;

import static io.paceline.consul.LenientJson.array;
import static io.paceline.consul.LenientJson.number;
import static io.paceline.consul.LenientJson.object;
import static io.paceline.consul.LenientJson.text;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.paceline.common.collect.SortedTree;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of the servers after one Raft entry (Consul: {@code state.Store}).
 *
 * <p>A write makes a copy with {@link #next}, which costs nothing, and changes only that copy. So a
 * failed transaction is dropped, a lagging follower holds an older store, and a backup is a
 * reference. Rows are JSON objects in the form of the HTTP API, and are never modified once stored.
 *
 * <p>Each table, service and node has the index of the entry that last changed it. Reads report
 * these indexes, so the methods below raise exactly those that Consul 1.14 raises.
 */
final class StateStore {
  /** A node with its services and checks, each by its ID in lower case. */
  record Node(
      JsonObject row,
      SortedTree<String, JsonObject> services,
      SortedTree<String, JsonObject> checks) {
    String name() {
      return text(row, "Node");
    }

    @Nullable JsonObject service(String id) {
      return services.get(key(id));
    }

    @Nullable JsonObject check(String id) {
      return checks.get(key(id));
    }
  }

  /** The location of one instance. */
  record Location(String node, String serviceId) {}

  private long raftIndex;
  private long restores;
  private SortedTree<String, Node> nodes = SortedTree.empty();
  private SortedTree<String, Location> instances = SortedTree.empty();
  private SortedTree<String, JsonObject> sessions = SortedTree.empty();
  private SortedTree<String, Long> indexes = SortedTree.empty();

  /** Returns the copy on which the next Raft entry is applied. */
  StateStore next() {
    return copy(raftIndex + 1, restores);
  }

  /** Returns the state after the restore of a backup. Only the Raft index does not go back. */
  StateStore restore(StateStore backup) {
    return backup.copy(Math.max(raftIndex, backup.raftIndex) + 1, restores + 1);
  }

  private StateStore copy(long newRaftIndex, long newRestores) {
    StateStore copy = new StateStore();
    copy.raftIndex = newRaftIndex;
    copy.restores = newRestores;
    copy.nodes = nodes;
    copy.instances = instances;
    copy.sessions = sessions;
    copy.indexes = indexes;
    return copy;
  }

  /** Consul matches names and IDs in any letter case. */
  static String key(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  // Reads.

  long raftIndex() {
    return raftIndex;
  }

  long restores() {
    return restores;
  }

  /** Returns the highest of the given indexes, or 0 if none of them exists. */
  long index(String... names) {
    long highest = 0;
    for (String name : names) {
      highest = Math.max(highest, requireNonNullElse(indexes.get(key(name)), 0L));
    }
    return highest;
  }

  long catalogIndex() {
    return index("nodes", "services", "checks");
  }

  /**
   * A service without instances reports the index at which a service last lost its final instance.
   */
  long serviceIndex(String service) {
    long index = index(instancesOf(service).isEmpty() ? "extinct-service" : "service/" + service);
    return index > 0 ? index : catalogIndex();
  }

  List<Node> nodes() {
    return nodes.values();
  }

  @Nullable Node node(String name) {
    return nodes.get(key(name));
  }

  List<Location> instancesOf(String service) {
    return instances.range(key(service) + '\0', key(service) + '\1');
  }

  List<JsonObject> sessions() {
    return sessions.values();
  }

  @Nullable JsonObject session(String id) {
    return sessions.get(id);
  }

  // Nodes.

  /**
   * Removes any node with the same ID and a different name, because Consul treats that as a rename.
   */
  void putNode(JsonObject row) {
    String name = text(row, "Node");
    String id = text(row, "ID");
    for (Node other : nodes()) {
      if (!id.isEmpty()
          && id.equals(text(other.row(), "ID"))
          && !key(name).equals(key(other.name()))) {
        deleteNode(other.name());
      }
    }
    Node old =
        requireNonNullElse(
            node(name), new Node(new JsonObject(), SortedTree.empty(), SortedTree.empty()));
    if (!isSame(old.row(), row)) {
      store(new Node(stamped(row, old.row()), old.services(), old.checks()));
      raise("nodes", "node/" + name);
      raiseServicesOf(old);
    }
  }

  void deleteNode(String name) {
    Node node = node(name);
    if (node != null) {
      node.services().values().forEach(service -> deleteService(name, text(service, "ID")));
      node.checks().values().forEach(check -> deleteCheck(name, text(check, "CheckID")));
      nodes = nodes.without(key(name));
      indexes = indexes.without(key("node/" + name));
      raise("nodes", "extinct-node");
      deleteSessions(name, session -> true);
    }
  }

  private Node existing(String name) {
    Node node = node(name);
    if (node == null) {
      throw new Refusal(500, "Missing node registration");
    }
    return node;
  }

  private void store(Node node) {
    nodes = nodes.with(key(node.name()), node);
  }

  // Services.

  /** If the ID moves to another service, the index of the old one stays, as in Consul 1.14. */
  void putService(String nodeName, JsonObject row) {
    Node node = existing(nodeName);
    String id = text(row, "ID");
    JsonObject old = node.service(id);
    if (isSame(old, row)) {
      return;
    }
    if (old != null) {
      instances = instances.without(instanceKey(node, old));
    }
    instances = instances.with(instanceKey(node, row), new Location(node.name(), id));
    store(new Node(node.row(), node.services().with(key(id), stamped(row, old)), node.checks()));
    raise("services", "service/" + text(row, "Service"), "nodes", "node/" + nodeName);
  }

  void deleteService(String nodeName, String id) {
    Node node = node(nodeName);
    JsonObject row = node == null ? null : node.service(id);
    if (node == null || row == null) {
      return;
    }
    for (JsonObject check : node.checks().values()) {
      if (text(check, "ServiceID").equalsIgnoreCase(id)) {
        deleteCheck(nodeName, text(check, "CheckID"));
      }
    }
    store(new Node(node.row(), node.services().without(key(id)), existing(nodeName).checks()));
    instances = instances.without(instanceKey(node, row));
    raise("checks", "services", "nodes", "node/" + nodeName);
    String service = text(row, "Service");
    if (instancesOf(service).isEmpty()) {
      indexes = indexes.without(key("service/" + service));
      raise("extinct-service");
    } else {
      raise("service/" + service);
    }
  }

  private static String instanceKey(Node node, JsonObject service) {
    return key(String.join("\0", text(service, "Service"), node.name(), text(service, "ID")));
  }

  // Checks.

  void putCheck(JsonObject given) {
    JsonObject row = given.deepCopy();
    Node node = existing(text(row, "Node"));
    if (!text(row, "ServiceID").isEmpty()) {
      JsonObject service = node.service(text(row, "ServiceID"));
      if (service == null) {
        throw new Refusal(500, "Missing service registration");
      }
      row.add("ServiceName", service.get("Service"));
      row.add("ServiceTags", service.get("Tags"));
    }
    String id = text(row, "CheckID");
    JsonObject old = node.check(id);
    if (!isSame(old, row)) {
      storeCheck(node, stamped(row, old));
    }
    if (text(row, "Status").equals("critical") && sessionNameOf(row).isEmpty()) {
      deleteSessions(node.name(), session -> dependsOn(session, id));
    }
  }

  private void storeCheck(Node node, JsonObject row) {
    store(
        new Node(node.row(), node.services(), node.checks().with(key(text(row, "CheckID")), row)));
    raiseFor(node, row);
  }

  void deleteCheck(String nodeName, String id) {
    Node node = node(nodeName);
    JsonObject row = node == null ? null : node.check(id);
    if (node == null || row == null) {
      return;
    }
    store(new Node(node.row(), node.services(), node.checks().without(key(id))));
    raiseFor(node, row);
    if (text(row, "ServiceID").isEmpty()) {
      raise("services");
    }
    deleteSessions(nodeName, session -> dependsOn(session, id));
  }

  // Sessions.

  void putSession(JsonObject row) {
    Node node = existing(text(row, "Node"));
    for (JsonElement id : array(row, "NodeChecks")) {
      JsonObject check = node.check(text(id));
      if (check == null) {
        throw new Refusal(500, "Missing check '" + text(id) + "' registration");
      }
      if (text(check, "Status").equals("critical") && sessionNameOf(check).isEmpty()) {
        throw new Refusal(500, "Check '" + text(id) + "' is in critical state");
      }
    }
    sessions = sessions.with(text(row, "ID"), stamped(row, null));
    raise("sessions");
    setChecksOf(row, "passing");
  }

  void deleteSession(String id) {
    JsonObject session = session(id);
    if (session != null) {
      sessions = sessions.without(id);
      raise("sessions");
      setChecksOf(session, "critical");
    }
  }

  private void deleteSessions(String node, Predicate<JsonObject> which) {
    for (JsonObject session : sessions()) {
      if (text(session, "Node").equalsIgnoreCase(node) && which.test(session)) {
        deleteSession(text(session, "ID"));
      }
    }
  }

  private static boolean dependsOn(JsonObject session, String checkId) {
    return array(session, "NodeChecks").contains(new JsonPrimitive(checkId));
  }

  /** From Consul 1.20 on, a check can follow a session. Its {@code ModifyIndex} then stays. */
  private void setChecksOf(JsonObject session, String status) {
    Node node = node(text(session, "Node"));
    for (JsonObject check : node == null ? List.<JsonObject>of() : node.checks().values()) {
      if (!sessionNameOf(check).isEmpty() && sessionNameOf(check).equals(text(session, "Name"))) {
        JsonObject changed = check.deepCopy();
        changed.addProperty("Status", status);
        storeCheck(requireNonNull(node(text(session, "Node"))), changed);
      }
    }
  }

  private static String sessionNameOf(JsonObject check) {
    return text(object(check, "Definition"), "SessionName");
  }

  // Indexes.

  private void raise(String... names) {
    for (String name : names) {
      indexes = indexes.with(key(name), raftIndex);
    }
  }

  private void raiseFor(Node node, JsonObject check) {
    raise("checks");
    if (text(check, "ServiceID").isEmpty()) {
      raiseServicesOf(node);
    } else {
      raise("service/" + text(check, "ServiceName"));
    }
  }

  private void raiseServicesOf(Node node) {
    node.services().values().forEach(service -> raise("service/" + text(service, "Service")));
  }

  private JsonObject stamped(JsonObject row, @Nullable JsonObject old) {
    JsonObject stamped = row.deepCopy();
    stamped.addProperty(
        "CreateIndex", old == null ? raftIndex : number(old, "CreateIndex", raftIndex));
    stamped.addProperty("ModifyIndex", raftIndex);
    return stamped;
  }

  /** Returns whether writing the row would change nothing. Consul then raises no index. */
  static boolean isSame(@Nullable JsonObject stored, JsonObject row) {
    return stored != null
        && row.entrySet().stream()
            .allMatch(field -> field.getValue().equals(stored.get(field.getKey())));
  }
}
