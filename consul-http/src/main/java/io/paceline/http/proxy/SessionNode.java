package io.paceline.http.proxy;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.paceline.catalog.Bytes;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.http.json.JsonInput;
import io.paceline.http.routing.HttpReply;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The agent's node in Consul, as the owner of its clients' sessions (ADR 53). Thread-safe. */
public final class SessionNode {
  private static final JsonPrimitive SERF_HEALTH = new JsonPrimitive("serfHealth");

  /** The first registration is delayed at random by up to 5 s. */
  private static final int START_SECONDS_MAX = 10;

  private final RegistrationConfig config;
  private final CompletableFuture<Void> started =
      new CompletableFuture<Void>().completeOnTimeout(null, START_SECONDS_MAX, TimeUnit.SECONDS);
  private volatile boolean registered;

  /** A node that Consul does not have yet. */
  public SessionNode(RegistrationConfig config) {
    this.config = config;
  }

  /** From now on, new sessions belong to this node. */
  public void onRegistered() {
    registered = true;
    started.complete(null);
  }

  /** Consul's name for a node that a client names. */
  String nameInConsul(String node) {
    return node.equalsIgnoreCase(config.member()) ? config.node() : node;
  }

  /**
   * The body of {@code /v1/session/create} for the servers. A starting agent first waits for its
   * node. If the node could not be registered, the session belongs to the server.
   */
  CompletableFuture<Bytes> assign(Bytes body) {
    JsonObject session = body.isEmpty() ? new JsonObject() : JsonInput.object(body);
    String named = JsonInput.text(session, "Node");
    if (!named.isEmpty() && !nameInConsul(named).equalsIgnoreCase(config.node())) {
      return CompletableFuture.completedFuture(body);
    }
    session.keySet().removeIf("Node"::equalsIgnoreCase);
    session.addProperty("Node", config.node());
    replaceSerfHealth(session);
    Bytes assigned = Bytes.utf8(session.toString());
    return started.thenApply(over -> registered ? assigned : body);
  }

  /**
   * A Consul agent holds no session, so clients do not expect one. A streamed list is unchanged.
   */
  HttpReply withoutOwnSession(HttpReply list) {
    String json = list.body().utf8();
    if (list.status() != 200 || !json.contains(config.sessionName())) {
      return list;
    }
    JsonArray sessions = JsonParser.parseString(json).getAsJsonArray();
    sessions.asList().removeIf(session -> isOwn(session.getAsJsonObject()));
    return new HttpReply(list.status(), list.headers(), Bytes.utf8(sessions.toString()));
  }

  private boolean isOwn(JsonObject session) {
    return JsonInput.text(session, "Node").equals(config.node())
        && JsonInput.text(session, "Name").equals(config.sessionName());
  }

  private void replaceSerfHealth(JsonObject session) {
    JsonPrimitive liveness = new JsonPrimitive(config.livenessCheck());
    if (session.keySet().stream().noneMatch("NodeChecks"::equalsIgnoreCase)) {
      JsonArray byDefault = new JsonArray();
      byDefault.add(SERF_HEALTH);
      session.add("NodeChecks", byDefault);
    }
    Collections.replaceAll(list(session, "NodeChecks"), SERF_HEALTH, liveness);
    if (list(session, "Checks").size() > 1) { // the server ignores serfHealth alone in this field
      Collections.replaceAll(list(session, "Checks"), SERF_HEALTH, liveness);
    }
  }

  private static List<JsonElement> list(JsonObject session, String name) {
    return JsonInput.array(name, JsonInput.field(session, name).orElseGet(JsonArray::new)).asList();
  }
}
