package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.testing.Http;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.TreeSet;

/** The HTTP calls that a service makes to its agent. */
final class CatalogCalls {
  private static final String SERVICE = "web";

  void register(RunningAgent agent, String id, int port) {
    JsonObject service = new JsonObject();
    service.addProperty("Name", SERVICE);
    service.addProperty("ID", id);
    service.addProperty("Port", port);
    register(agent, service.toString());
  }

  /** Registers a service from a Consul JSON definition. */
  void register(RunningAgent agent, String definition) {
    send(agent, "PUT", "/v1/agent/service/register", definition);
  }

  void deregister(RunningAgent agent, String id) {
    send(agent, "PUT", "/v1/agent/service/deregister/" + id, "");
  }

  /** Returns the agent's instances as {@code NODE/ID:PORT}. */
  Set<String> shown(RunningAgent agent) {
    return shown(agent, SERVICE);
  }

  Set<String> shown(RunningAgent agent, String name) {
    String path = "/v1/health/service/" + name;
    Set<String> shown = new TreeSet<>();
    for (JsonElement each : JsonParser.parseString(send(agent, "GET", path, "")).getAsJsonArray()) {
      JsonObject service = each.getAsJsonObject().getAsJsonObject("Service");
      String node = each.getAsJsonObject().getAsJsonObject("Node").get("Node").getAsString();
      shown.add(node + "/" + service.get("ID").getAsString() + ":" + service.get("Port"));
    }
    return shown;
  }

  private static String send(RunningAgent agent, String method, String path, String body) {
    try {
      HttpResponse<String> response = Http.send(method, agent.url(path), body);
      // Fail with an AssertionError, so that untilAsserted keeps retrying until the catalog is
      // available.
      assertThat(response.statusCode()).as("%s: %s", response, response.body()).isEqualTo(200);
      return response.body();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
