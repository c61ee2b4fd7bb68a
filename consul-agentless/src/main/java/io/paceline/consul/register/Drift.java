package io.paceline.consul.register;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.mapping.LenientJson;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the catalog differs from this process's desired state. Contents are compared, never indexes:
 * the index of a check stays as it is when the end of its session turns it critical.
 *
 * @param nodeLost whether the node is missing, or was changed externally
 * @param livenessLost whether the liveness check is missing or not passing, if this process
 *     maintains it
 * @param services ids of services to write again
 * @param foreignServices ids of services on our node that are not registered here
 * @param foreignChecks ids of checks on our node that are not registered here
 */
record Drift(
    boolean nodeLost,
    boolean livenessLost,
    List<String> services,
    List<String> foreignServices,
    List<String> foreignChecks) {

  boolean isNone() {
    return !nodeLost
        && !livenessLost
        && services.isEmpty()
        && foreignServices.isEmpty()
        && foreignChecks.isEmpty();
  }

  /**
   * Compares.
   *
   * @param catalogNode answer of {@code /v1/catalog/node/:node}; null for an unknown node
   * @param healthNode answer of {@code /v1/health/node/:node}
   */
  static Drift between(
      OwnNode own,
      long incarnation,
      Collection<ServiceInstance> wanted,
      JsonElement catalogNode,
      JsonElement healthNode) {
    JsonObject services = LenientJson.object(LenientJson.object(catalogNode), "Services");
    Map<String, JsonObject> checks = checks(healthNode);
    JsonObject liveness = checks.remove(own.livenessId());
    List<String> differing = new ArrayList<>();
    for (ServiceInstance instance : wanted) {
      boolean same = same(own.service(instance), LenientJson.object(services, instance.id()));
      if (!(sameChecks(instance, checks) && same)) {
        differing.add(instance.id());
      }
    }
    return new Drift(
        !sameNode(own, incarnation, LenientJson.object(LenientJson.object(catalogNode), "Node")),
        !own.isServers() && !isPassing(liveness),
        differing,
        foreign(services, wanted),
        List.copyOf(checks.keySet()));
  }

  private static boolean isPassing(@Nullable JsonObject liveness) {
    return liveness != null && LenientJson.text(liveness, "Status").equals("passing");
  }

  private static boolean sameNode(OwnNode own, long incarnation, JsonObject node) {
    if (own.isServers()) {
      return LenientJson.text(node, "ID").equals(own.id());
    }
    return LenientJson.text(node, "ID").equals(own.id())
        && LenientJson.text(node, "Address").equals(own.address())
        && LenientJson.texts(node, "Meta").equals(own.meta(incarnation));
  }

  private static boolean same(JsonObject ours, JsonObject theirs) {
    JsonObject weights = LenientJson.object(ours, "Weights");
    return LenientJson.text(theirs, "Service").equals(LenientJson.text(ours, "Service"))
        && LenientJson.text(theirs, "Address").equals(LenientJson.text(ours, "Address"))
        && LenientJson.number(theirs, "Port", 0) == LenientJson.number(ours, "Port", 0)
        && LenientJson.list(theirs, "Tags").equals(LenientJson.list(ours, "Tags"))
        && LenientJson.texts(theirs, "Meta").equals(LenientJson.texts(ours, "Meta"))
        && (weights.size() == 0 || sameWeights(weights, LenientJson.object(theirs, "Weights")));
  }

  private static boolean sameWeights(JsonObject ours, JsonObject theirs) {
    return LenientJson.number(ours, "Passing", 1) == LenientJson.number(theirs, "Passing", 1)
        && LenientJson.number(ours, "Warning", 1) == LenientJson.number(theirs, "Warning", 1);
  }

  /** Removes the checks that it finds, so that in the end the foreign ones are left. */
  private static boolean sameChecks(ServiceInstance instance, Map<String, JsonObject> checks) {
    boolean same = true;
    for (CheckReport check : instance.checks()) {
      JsonObject found = checks.remove(OwnNode.checkId(instance, check));
      same &= found != null && LenientJson.text(found, "Status").equals(check.status().text());
    }
    return same;
  }

  private static List<String> foreign(JsonObject services, Collection<ServiceInstance> wanted) {
    List<String> ids = new ArrayList<>(services.keySet());
    wanted.forEach(instance -> ids.remove(instance.id()));
    return ids;
  }

  private static Map<String, JsonObject> checks(JsonElement healthNode) {
    Map<String, JsonObject> checks = new LinkedHashMap<>();
    for (JsonElement element : LenientJson.array(healthNode)) {
      JsonObject check = LenientJson.object(element);
      checks.put(LenientJson.text(check, "CheckID"), check);
    }
    return checks;
  }
}
