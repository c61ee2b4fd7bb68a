package io.paceline.faults.testbed;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.faults.history.Reply;
import io.paceline.faults.history.Reply.Endpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Queries an agent's own view for passing instances, or Consul itself. Both use the same format.
 */
record HealthQuery(LocalHttp http) implements Lookup {
  @Override
  public Reply find(String service) throws IOException {
    return reply(http.get(path(service)));
  }

  /**
   * Performs a consistent read. The other consistency modes don't wait for a new leader to replay
   * its log.
   */
  Reply findConsistent(String service) throws IOException {
    return reply(http.get("/v1/health/service/" + query(service) + "&consistent"));
  }

  static String path(String service) {
    return "/v1/paceline/health/" + query(service);
  }

  private static String query(String service) {
    String tag = Lookup.tagOf(service).map(one -> "&tag=" + one).orElse("");
    return service + "?passing" + tag;
  }

  static Reply reply(LocalHttp.Response response) throws IOException {
    if (response.status() == 500) {
      return Reply.unknown("500 " + response.body().strip());
    }
    List<Endpoint> endpoints = new ArrayList<>();
    for (JsonElement entry : JsonParser.parseString(response.ok()).getAsJsonArray()) {
      JsonObject instance = entry.getAsJsonObject().getAsJsonObject("Service");
      JsonObject node = entry.getAsJsonObject().getAsJsonObject("Node");
      String own = instance.get("Address").getAsString();
      String address = own.isEmpty() ? node.get("Address").getAsString() : own;
      endpoints.add(new Endpoint(address, instance.get("Port").getAsInt()));
    }
    boolean stale = response.header().apply("X-Consul-KnownLeader").equals("false");
    return Reply.of(endpoints, stale, stale ? "200, marked as stale" : "200");
  }
}
