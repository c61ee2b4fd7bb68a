package io.paceline.sidecar.e2e;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.paceline.sidecar.e2e.ConsulDifferences.Difference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Compares our responses with Consul's field by field, tracking both known and unexpected
 * differences.
 */
final class AnswerComparison {
  private static final JsonElement ABSENT = new JsonPrimitive("(absent)");
  private static final JsonElement SELF = new JsonPrimitive("srv1");

  /** Headers whose values are compared. */
  private static final List<String> HEADERS =
      List.of("Content-Type", "Allow", "X-Consul-Default-Acl-Policy");

  /** Headers that are only checked for presence. */
  private static final List<String> MARKS =
      List.of(
          "X-Consul-Index",
          "X-Consul-Knownleader",
          "X-Consul-Lastcontact",
          "X-Consul-Effective-Consistency",
          "X-Consul-Query-Backend",
          "Vary");

  private final List<Difference> listed;
  private final Set<Difference> used = new LinkedHashSet<>();
  private final List<String> unexpected = new ArrayList<>();

  /** Creates a comparison that tolerates the listed differences. */
  AnswerComparison(List<Difference> listed) {
    this.listed = listed;
  }

  /** Returns whether the responses are equal apart from the listed differences. */
  boolean same(HttpExchange consul, HttpExchange ours) {
    AnswerComparison once = new AnswerComparison(listed);
    once.add(consul, ours);
    return once.unexpected.isEmpty();
  }

  void add(HttpExchange consul, HttpExchange ours) {
    field(consul, "status", consul.status(), ours.status());
    if (consul.status() != ours.status()) {
      return;
    }
    for (String name : HEADERS) {
      String theirs = consul.headers().getOrDefault(name, "");
      field(consul, "header " + name, theirs, ours.headers().getOrDefault(name, ""));
    }
    for (String name : MARKS) {
      boolean theirs = consul.headers().containsKey(name);
      field(consul, "header " + name, theirs, ours.headers().containsKey(name));
    }
    if (!consul.request().startsWith("HEAD ")) {
      boolean tags = consul.request().contains("/catalog/services");
      json(
          consul,
          "$",
          tags ? sorted(consul.content()) : consul.content(),
          tags ? sorted(ours.content()) : ours.content());
    }
  }

  /** Sorts the tags, because Consul lists them in Go's random map order. */
  private static JsonElement sorted(JsonElement services) {
    JsonObject sorted = new JsonObject();
    services
        .getAsJsonObject()
        .asMap()
        .forEach(
            (service, tags) -> {
              JsonArray inOrder = new JsonArray();
              tags.getAsJsonArray().asList().stream()
                  .sorted(Comparator.comparing(JsonElement::getAsString))
                  .forEach(inOrder::add);
              sorted.add(service, inOrder);
            });
    return sorted;
  }

  private void json(HttpExchange consul, String path, JsonElement theirs, JsonElement ours) {
    if (theirs.equals(ours) || isListed(consul, path)) {
      return;
    }
    if (theirs instanceof JsonObject expected && ours instanceof JsonObject actual) {
      Set<String> names = new LinkedHashSet<>(expected.keySet());
      names.addAll(actual.keySet());
      names.forEach(
          name -> json(consul, path + "." + name, part(expected, name), part(actual, name)));
    } else if (theirs instanceof JsonArray expected && ours instanceof JsonArray actual) {
      field(consul, path + " size", expected.size(), actual.size());
      for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
        json(consul, path + place(expected.get(i)), expected.get(i), actual.get(i));
      }
    } else {
      field(consul, path, theirs, ours);
    }
  }

  /**
   * Returns the path segment for an array element. The local node has its own segment, so that its
   * known differences can't mask differences in other nodes.
   */
  private static String place(JsonElement element) {
    boolean own = element instanceof JsonObject object && SELF.equals(object.get("Node"));
    return own ? "[srv1]" : "[]";
  }

  private static JsonElement part(JsonObject object, String name) {
    JsonElement value = object.get(name);
    return value == null ? ABSENT : value;
  }

  private void field(HttpExchange consul, String field, Object theirs, Object ours) {
    if (!Objects.equals(theirs, ours) && !isListed(consul, field)) {
      unexpected.add(consul.request() + " " + field + ": Consul " + theirs + ", we " + ours);
    }
  }

  private boolean isListed(HttpExchange consul, String field) {
    List<Difference> covering =
        listed.stream().filter(d -> d.covers(consul.request(), field)).toList();
    return used.addAll(covering) || !covering.isEmpty();
  }

  /** Returns the unexpected differences, each with both values. */
  List<String> unexpected() {
    return unexpected;
  }

  /** Returns the differences that should always occur but did not. */
  List<Difference> unused() {
    return listed.stream().filter(d -> d.always() && !used.contains(d)).toList();
  }
}
