package io.paceline.http.internal.proxy;

import static io.paceline.http.internal.proxy.RoutePermissions.readNode;
import static io.paceline.http.internal.proxy.RoutePermissions.readService;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.catalog.Bytes;
import io.paceline.consul.internal.json.RawJson;
import io.paceline.consul.internal.proxy.AclAuthorizer.AclPermission;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Filters out the services, nodes, checks and events that a token may not read (Consul: {@code
 * aclfilter}). The filter operates on serialized JSON, so all tokens can share one cached response.
 */
record AclFilter(HttpCall call, Bytes body) {
  /** Returns the permissions needed to see the whole response. */
  Set<AclPermission> needed() {
    Set<AclPermission> needed = new HashSet<>();
    filter(
        permission -> {
          needed.add(permission);
          return true;
        });
    return Set.copyOf(needed);
  }

  Bytes without(Set<AclPermission> denied) {
    JsonElement kept = filter(permission -> !denied.contains(permission));
    return HttpReply.json(call, new RawJson(kept.toString())).body();
  }

  private JsonElement filter(Predicate<AclPermission> allowed) {
    JsonElement json = JsonParser.parseString(body.utf8());
    if (!json.isJsonObject() || call.path().startsWith("/v1/agent/")) {
      filterEntries(json, allowed);
    } else if (call.path().equals("/v1/catalog/services")) {
      json.getAsJsonObject().keySet().removeIf(name -> !allowed.test(readService(name)));
      // The response is a single node and its services.
    } else if (isReadable(json.getAsJsonObject(), allowed)) {
      filterEntries(json.getAsJsonObject().get("Services"), allowed);
    } else {
      return JsonNull.INSTANCE;
    }
    return json;
  }

  private void filterEntries(JsonElement entries, Predicate<AclPermission> allowed) {
    Predicate<JsonElement> hidden = entry -> !isReadable(entry.getAsJsonObject(), allowed);
    if (entries.isJsonArray()) {
      entries.getAsJsonArray().asList().removeIf(hidden);
    } else if (entries.isJsonObject()) {
      entries.getAsJsonObject().asMap().values().removeIf(hidden);
    }
  }

  /** Checks read access. Under {@code /v1/agent/}, {@code service:read} also covers checks. */
  private boolean isReadable(JsonObject entry, Predicate<AclPermission> allowed) {
    if (call.path().equals(RoutePermissions.MEMBERS)) {
      return allowed.test(readNode(entry.get("Name").getAsString()));
    }
    if (call.path().equals(RoutePermissions.EVENTS)) {
      return allowed.test(RoutePermissions.readEvent(entry.get("Name").getAsString()));
    }
    Optional<String> service = name(entry, "Service").or(() -> name(entry, "ServiceName"));
    boolean local = service.isPresent() && call.path().startsWith("/v1/agent/");
    return service.map(name -> allowed.test(readService(name))).orElse(true)
        && (local || name(entry, "Node").map(name -> allowed.test(readNode(name))).orElse(true));
  }

  /**
   * Reads a name from a field that holds either a string ({@code Node}) or a nested object ({@code
   * Node.Node}).
   */
  private static Optional<String> name(JsonObject entry, String field) {
    JsonElement value = entry.get(field);
    if (value == null || value.isJsonNull()) {
      return Optional.empty();
    }
    return value.isJsonObject()
        ? name(value.getAsJsonObject(), field)
        : Optional.of(value.getAsString()).filter(name -> !name.isEmpty());
  }
}
