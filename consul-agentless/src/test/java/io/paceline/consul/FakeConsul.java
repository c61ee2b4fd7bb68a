package io.paceline.consul;

import static java.util.Objects.requireNonNull;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.paceline.consul.client.BufferedTransport;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * As much of a Consul server as a registration needs, in memory and in virtual time: nodes,
 * services, checks, sessions of twice their TTL, session-backed checks, compare-and-set. The same
 * calls are made to a real server in {@code ConsulInteropTest}.
 */
public final class FakeConsul implements BufferedTransport {
  /** A session, and when the server last heard of it. */
  private record Held(JsonObject session, long ttlNanos, long heardAt) {}

  private static final Gson GSON = new Gson();

  private final LongSupplier clock;
  private final Map<String, JsonObject> nodes = new TreeMap<>();
  private final Map<String, Map<String, JsonObject>> services = new TreeMap<>();
  private final Map<String, Map<String, JsonObject>> checks = new TreeMap<>();
  private final Map<String, Held> sessions = new LinkedHashMap<>();

  public final List<String> requests = new ArrayList<>();
  public final List<Long> putTimes = new ArrayList<>();
  public int raftEntries;
  public boolean down;

  /** Requests that are answered with this, instead of being executed. */
  public Function<ConsulRequest, Optional<ConsulResponse>> refusal = request -> Optional.empty();

  public boolean knowsSessionChecks = true;
  public UnaryOperator<ConsulResponse> answer = response -> response;
  private long index = 10;
  private int sessionsMade;
  private long expiredAt = ManualClock.START;

  public FakeConsul(LongSupplier clock) {
    this.clock = clock;
  }

  public ServerGroup servers(long seed) {
    return new ServerGroup(ConsulConfig.of("fake"), this, clock, new SplittableRandom(seed));
  }

  @Override
  public ConsulResponse execute(
      ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException {
    if (down) {
      throw new ConsulException(Kind.UNREACHABLE, "connection refused");
    }
    expireSessions();
    requests.add(request.method() + " " + request.target());
    if (request.method() == ConsulRequest.Method.PUT) {
      putTimes.add(clock.getAsLong());
    }
    return answer.apply(refusal.apply(request).orElseGet(() -> route(request)));
  }

  private ConsulResponse route(ConsulRequest request) {
    List<String> path = request.segments();
    String last = path.get(path.size() - 1);
    return switch (path.get(0) + "/" + (path.size() > 1 ? path.get(1) : "")) {
      case "catalog/register" -> register(body(request).getAsJsonObject());
      case "catalog/deregister" -> deregister(body(request).getAsJsonObject());
      case "catalog/node" -> ok(catalogNode(last));
      case "catalog/nodes" -> ok(values(nodes));
      case "health/node" -> ok(values(checks.get(last)));
      case "session/create" -> createSession(body(request).getAsJsonObject());
      case "session/renew" -> renewSession(last);
      case "session/node" -> ok(sessionsOf(last));
      case "session/destroy" -> destroySession(last);
      case "txn/" -> transact(body(request).getAsJsonArray());
      default -> new ConsulResponse(404, "", ConsulResponse.Headers.NONE);
    };
  }

  private static JsonElement body(ConsulRequest request) {
    return GSON.fromJson(request.body(), JsonElement.class);
  }

  private ConsulResponse ok(JsonElement body) {
    return new ConsulResponse(
        200,
        body.toString(),
        new ConsulResponse.Headers(
            OptionalLong.of(index),
            Optional.of(true),
            OptionalLong.of(0),
            false,
            false,
            OptionalLong.empty()));
  }

  public static ConsulResponse error(int status, String text) {
    return new ConsulResponse(status, text, ConsulResponse.Headers.NONE);
  }

  private ConsulResponse register(JsonObject body) {
    if (!knowsSessionChecks && body.toString().contains("SessionName")) {
      return error(400, "Request decode failed: json: unknown field \"SessionName\"");
    }
    raftEntries++;
    String node = LenientJson.text(body, "Node");
    if (!body.get("SkipNodeUpdate").getAsBoolean() || !nodes.containsKey(node)) {
      JsonObject stored = new JsonObject();
      stored.addProperty("Node", node);
      stored.add("ID", body.get("ID"));
      stored.add("Address", body.get("Address"));
      stored.add("Meta", body.get("NodeMeta"));
      stored.addProperty("ModifyIndex", ++index);
      nodes.put(node, stored);
    }
    if (body.has("Service")) {
      putService(node, body.getAsJsonObject("Service"));
    }
    LenientJson.array(body, "Checks").forEach(check -> putCheck(node, check.getAsJsonObject()));
    return ok(GSON.toJsonTree(true));
  }

  private void putService(String node, JsonObject service) {
    services
        .computeIfAbsent(node, n -> new TreeMap<>())
        .put(LenientJson.text(service, "ID"), service);
  }

  private void putCheck(String node, JsonObject check) {
    JsonObject stored = check.deepCopy();
    stored.addProperty("ModifyIndex", ++index);
    checks
        .computeIfAbsent(node, n -> new TreeMap<>())
        .put(LenientJson.text(check, "CheckID"), stored);
    // the real one keeps the session, even one that lists the check
  }

  private ConsulResponse deregister(JsonObject body) {
    raftEntries++;
    String node = LenientJson.text(body, "Node");
    if (!LenientJson.text(body, "ServiceID").isEmpty()) {
      String id = LenientJson.text(body, "ServiceID");
      services.getOrDefault(node, new TreeMap<>()).remove(id);
      checks
          .getOrDefault(node, new TreeMap<>())
          .values()
          .removeIf(check -> LenientJson.text(check, "ServiceID").equals(id));
    } else if (!LenientJson.text(body, "CheckID").isEmpty()) {
      checks.getOrDefault(node, new TreeMap<>()).remove(LenientJson.text(body, "CheckID"));
    } else {
      removeNode(node);
    }
    return ok(GSON.toJsonTree(true));
  }

  private void removeNode(String node) {
    nodes.remove(node);
    services.remove(node);
    checks.remove(node);
    sessions.values().removeIf(held -> LenientJson.text(held.session(), "Node").equals(node));
  }

  private JsonElement catalogNode(String name) {
    JsonObject node = nodes.get(name);
    if (node == null) {
      return JsonNull.INSTANCE;
    }
    JsonObject answer = new JsonObject();
    answer.add("Node", node);
    JsonObject on = new JsonObject();
    services.getOrDefault(name, Map.of()).forEach(on::add);
    answer.add("Services", on);
    return answer;
  }

  private static JsonArray values(@Nullable Map<String, JsonObject> map) {
    JsonArray array = new JsonArray();
    if (map != null) {
      map.values().forEach(array::add);
    }
    return array;
  }

  private ConsulResponse createSession(JsonObject body) {
    if (!nodes.containsKey(LenientJson.text(body, "Node"))) {
      return error(500, "Missing node registration");
    }
    raftEntries++;
    JsonObject session = body.deepCopy();
    String id = "session-" + ++sessionsMade;
    session.addProperty("ID", id);
    sessions.put(id, new Held(session, ttlNanos(session), clock.getAsLong()));
    setStatus(session, "passing");
    JsonObject answer = new JsonObject();
    answer.addProperty("ID", id);
    return ok(answer);
  }

  private void setStatus(JsonObject session, String status) {
    for (JsonObject check :
        checks.getOrDefault(LenientJson.text(session, "Node"), Map.of()).values()) {
      JsonObject definition = LenientJson.object(check, "Definition");
      if (LenientJson.text(definition, "SessionName").equals(LenientJson.text(session, "Name"))) {
        check.addProperty("Status", status); // and its ModifyIndex stays, as on the real one
      }
    }
  }

  private ConsulResponse renewSession(String id) {
    Held held = sessions.get(id);
    if (held == null) {
      return error(404, "Session id '" + id + "' not found");
    }
    sessions.put(id, new Held(held.session(), held.ttlNanos(), clock.getAsLong()));
    return ok(new JsonArray());
  }

  private JsonArray sessionsOf(String node) {
    JsonArray array = new JsonArray();
    for (Held held : sessions.values()) {
      if (LenientJson.text(held.session(), "Node").equals(node)) {
        array.add(held.session());
      }
    }
    return array;
  }

  private ConsulResponse destroySession(String id) {
    raftEntries++;
    Held held = sessions.remove(id);
    if (held != null) {
      setStatus(held.session(), "critical");
    }
    return ok(GSON.toJsonTree(true));
  }

  private static long ttlNanos(JsonObject session) {
    return Duration.ofMillis(Long.parseLong(LenientJson.text(session, "TTL").replace("ms", "")))
        .toNanos();
  }

  private void expireSessions() {
    if (clock.getAsLong() - expiredAt < 1_000_000_000L) {
      return;
    }
    expiredAt = clock.getAsLong();
    List<String> expired = new ArrayList<>();
    sessions.forEach(
        (id, held) -> {
          if (clock.getAsLong() - held.heardAt() > 2 * held.ttlNanos()) {
            expired.add(id);
          }
        });
    expired.forEach(this::destroySession);
  }

  /** The leader's timers start again, as after an election. */
  public void restartTimers() {
    sessions.replaceAll((id, held) -> new Held(held.session(), held.ttlNanos(), clock.getAsLong()));
  }

  /** All of it is gone, as with new servers. */
  public void loseEverything() {
    List.copyOf(nodes.keySet()).forEach(this::removeNode);
  }

  private ConsulResponse transact(JsonArray operations) {
    raftEntries++;
    for (JsonElement element : operations) {
      String failure = check(element.getAsJsonObject());
      if (!failure.isEmpty()) {
        return error(409, "{\"Results\":null,\"Errors\":[{\"What\":\"" + failure + "\"}]}");
      }
    }
    operations.forEach(element -> apply(element.getAsJsonObject()));
    return ok(new JsonObject());
  }

  private String check(JsonObject operation) {
    JsonObject checkOp = LenientJson.object(operation, "Check");
    JsonObject nodeOp = LenientJson.object(operation, "Node");
    if (LenientJson.text(checkOp, "Verb").equals("cas")) {
      JsonObject check = LenientJson.object(checkOp, "Check");
      JsonObject stored =
          checks
              .getOrDefault(LenientJson.text(check, "Node"), Map.of())
              .get(LenientJson.text(check, "CheckID"));
      return sameIndex(check, stored) ? "" : "failed to set check, index is stale";
    }
    if (LenientJson.text(nodeOp, "Verb").equals("delete-cas")) {
      JsonObject node = LenientJson.object(nodeOp, "Node");
      return sameIndex(node, nodes.get(LenientJson.text(node, "Node"))) ? "" : "index is stale";
    }
    return "";
  }

  private static boolean sameIndex(JsonObject given, @Nullable JsonObject stored) {
    return stored != null
        && LenientJson.number(given, "ModifyIndex", -1)
            == LenientJson.number(stored, "ModifyIndex", -2);
  }

  private void apply(JsonObject operation) {
    JsonObject service = LenientJson.object(operation, "Service");
    if (service.size() > 0) {
      putService(LenientJson.text(service, "Node"), service.getAsJsonObject("Service"));
    }
    JsonObject check = LenientJson.object(LenientJson.object(operation, "Check"), "Check");
    if (check.size() > 0) {
      putCheck(LenientJson.text(check, "Node"), check);
    }
    if (LenientJson.text(LenientJson.object(operation, "Node"), "Verb").equals("delete-cas")) {
      removeNode(
          LenientJson.text(
              LenientJson.object(LenientJson.object(operation, "Node"), "Node"), "Node"));
    }
  }

  public String status(String node, String check) {
    JsonObject found = checks.getOrDefault(node, Map.of()).get(check);
    return found == null ? "none" : LenientJson.text(found, "Status");
  }

  public String field(String node, String check, String name) {
    return LenientJson.text(requireNonNull(requireNonNull(checks.get(node)).get(check)), name);
  }

  public String tags(String node, String id) {
    return LenientJson.array(requireNonNull(requireNonNull(services.get(node)).get(id)), "Tags")
        .toString();
  }

  public List<String> services(String node) {
    return List.copyOf(services.getOrDefault(node, Map.of()).keySet());
  }

  public String address(String node) {
    return requireNonNull(nodes.get(node)).get("Address").getAsString();
  }

  public boolean hasNode(String node) {
    return nodes.containsKey(node);
  }

  public int sessions() {
    return sessions.size();
  }

  public Map<String, String> meta(String node) {
    return LenientJson.texts(nodes.getOrDefault(node, new JsonObject()), "Meta");
  }

  /** Another client writes. */
  public void put(String path, String json) throws ConsulException {
    execute(
        ConsulAddress.parse("other"),
        ConsulRequest.put(Duration.ofSeconds(1), json, path.split("/")),
        new Cancellation());
  }

  @Override
  public void close() {}
}
