package io.paceline.http.internal.proxy;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.validation.Names;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.Ignored;
import io.paceline.consul.internal.json.SessionJson;
import io.paceline.consul.internal.register.NodeDescription;
import io.paceline.http.internal.routing.HttpReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Attaches client-created sessions to the agent's node in Consul (rule A9). Thread-safe. */
public final class SessionNode {
  private static final String SERF_HEALTH = "serfHealth";

  /**
   * How long to wait for the node's initial registration, which may be delayed by up to 5 s of
   * jitter.
   */
  private static final int START_SECONDS_MAX = 10;

  private final NodeDescription config;
  private final CompletableFuture<Void> started =
      new CompletableFuture<Void>().completeOnTimeout(null, START_SECONDS_MAX, TimeUnit.SECONDS);
  private volatile boolean registered;

  /** Creates a node that is not yet registered in Consul. */
  public SessionNode(NodeDescription config) {
    this.config = config;
  }

  /** Marks the node as registered, so that new sessions are assigned to it. */
  public void onRegistered() {
    registered = true;
    started.complete(null);
  }

  /** Translates a client-supplied node name to its name in Consul. */
  String nameInConsul(String node) {
    return Names.equal(node, config.member()) ? config.node() : node;
  }

  /**
   * Rewrites a {@code /v1/session/create} body to use this node. At startup, it first waits for the
   * node to be registered. If registration fails, the body is left unchanged and the session is
   * attached to the server's node.
   */
  CompletableFuture<Bytes> assign(Bytes body) {
    JsonObject session = body.isEmpty() ? new JsonObject() : ConsulJson.parseRequest(body);
    Fields fields = ConsulJson.readRequest(session, Fields.class);
    String named = fields.node();
    if (!named.isEmpty() && !Names.equal(nameInConsul(named), config.node())) {
      return CompletableFuture.completedFuture(body);
    }
    replace(session, "Node", new JsonPrimitive(config.node()));
    replaceSerfHealth(session, fields);
    Bytes assigned = Bytes.utf8(session.toString());
    return started.thenApply(over -> registered ? assigned : body);
  }

  /**
   * Removes the agent's own session from a session list, because clients don't expect to see it.
   * Streamed responses are not filtered.
   */
  HttpReply withoutOwnSession(HttpReply list) {
    String json = list.body().utf8();
    if (list.status() != 200 || !json.contains(config.sessionName())) {
      return list;
    }
    JsonArray sessions = JsonParser.parseString(json).getAsJsonArray();
    sessions.asList().removeIf(session -> isOwn(session.getAsJsonObject()));
    return HttpReply.of(list.status(), list.headers(), Bytes.utf8(sessions.toString()));
  }

  private boolean isOwn(JsonObject session) {
    SessionJson fields = ConsulJson.readResponse(session, SessionJson.class);
    return fields.node().equals(config.node()) && fields.name().equals(config.sessionName());
  }

  private void replaceSerfHealth(JsonObject session, Fields fields) {
    if (session.keySet().stream().noneMatch(key -> Names.equal(key, "NodeChecks"))) {
      replace(session, "NodeChecks", withLiveness(List.of(SERF_HEALTH)));
    } else if (fields.nodeChecks().contains(SERF_HEALTH)) {
      replace(session, "NodeChecks", withLiveness(fields.nodeChecks()));
    }
    // A single entry needs no rewriting, because the server ignores serfHealth if it is the only
    // check listed.
    if (fields.checks().size() > 1) {
      replace(session, "Checks", withLiveness(fields.checks()));
    }
  }

  private JsonArray withLiveness(List<String> checks) {
    JsonArray replaced = new JsonArray();
    checks.forEach(
        check -> replaced.add(check.equals(SERF_HEALTH) ? config.livenessCheck() : check));
    return replaced;
  }

  private static void replace(JsonObject session, String name, JsonElement value) {
    session.keySet().removeIf(key -> Names.equal(key, name));
    session.add(name, value);
  }

  /** The session fields that the agent inspects. All others are forwarded unchanged. */
  @Ignored(unknownFields = true)
  private record Fields(String node, List<String> nodeChecks, List<String> checks) {}
}
