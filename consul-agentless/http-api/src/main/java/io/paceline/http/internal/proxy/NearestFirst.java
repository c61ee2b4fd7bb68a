package io.paceline.http.internal.proxy;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import io.paceline.catalog.internal.source.RoundTrips;
import io.paceline.consul.internal.json.JsonText;
import io.paceline.consul.internal.message.RelayedResponse;
import io.paceline.http.internal.routing.HttpCall;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Sorts a forwarded response for {@code ?near}. The servers can't, because our nodes have no
 * coordinates there, and sending them would make an idle cluster write to Raft.
 */
record NearestFirst(HttpCall call, RoundTrips roundTrips) {
  private static final Pattern LIST =
      Pattern.compile(
          "/v1/(catalog/(nodes|(service|connect)/.+)|health/(service|connect|ingress|checks|state)/.+)");

  private static final Pattern PREPARED_QUERY = Pattern.compile("/v1/query/.+/execute");

  /** Returns the order that a request asks for, or empty if that is up to the servers. */
  static Optional<NearestFirst> of(HttpCall call, Distances distances) {
    return call.parameter("near")
        .filter(_ -> LIST.matcher(call.path()).matches() || isPreparedQuery(call))
        .flatMap(distances::from)
        .map(roundTrips -> new NearestFirst(call, roundTrips));
  }

  private static boolean isPreparedQuery(HttpCall call) {
    return PREPARED_QUERY.matcher(call.path()).matches();
  }

  /**
   * Returns the request to forward. A server must not cut off the list before we have sorted it.
   */
  HttpCall unlimited() {
    return limit().isPresent() ? call.withParameter("limit", "0") : call;
  }

  private Optional<Integer> limit() {
    return call.parameter("limit")
        .filter(limit -> isPreparedQuery(call) && limit.matches("[1-9][0-9]{0,8}"))
        .map(Integer::valueOf);
  }

  /** Returns the sorted response. An error, or a body that is too large to buffer, is unchanged. */
  RelayedResponse sort(RelayedResponse response) {
    if (response.status() != 200 || response.stream().isPresent()) {
      return response;
    }
    JsonElement body;
    try {
      body = JsonText.parse(response.body().utf8());
    } catch (JsonParseException _) {
      return response;
    }
    if (body instanceof JsonArray entries) {
      body = sorted(entries);
    } else if (body instanceof JsonObject result
        && result.get("Nodes") instanceof JsonArray nodes) {
      result.add("Nodes", sorted(nodes));
    }
    return response.withBody(JsonText.write(body, call.has("pretty")));
  }

  private JsonArray sorted(JsonArray entries) {
    JsonArray sorted = new JsonArray();
    entries.asList().stream()
        .sorted(roundTrips.nearestFirst(NearestFirst::nodeName))
        .limit(limit().orElse(entries.size()))
        .forEach(sorted::add);
    return sorted;
  }

  /** An entry's {@code Node} is either the name, or an object that has the name in its own. */
  private static String nodeName(JsonElement entry) {
    if (entry instanceof JsonObject object && object.has("Node")) {
      return nodeName(object.get("Node"));
    }
    return entry instanceof JsonPrimitive name ? name.getAsString() : "";
  }
}
