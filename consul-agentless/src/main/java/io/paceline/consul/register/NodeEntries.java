package io.paceline.consul.register;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.DrainCheck;
import io.paceline.catalog.snapshot.NodeChecks;
import io.paceline.consul.mapping.NodeIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Instances as they are arranged on a node in Consul. There a check of the node exists once, and
 * the ID of every check is unique within the node.
 *
 * <p>A check keeps its ID, because clients recognize maintenance by it and sessions name it. It
 * becomes {@code INSTANCE:ID} only if another check on the node has that ID too.
 *
 * @param services by ID, without the checks of the node
 * @param nodeChecks by ID, without the liveness check
 */
public record NodeEntries(
    Map<String, ServiceInstance> services, Map<String, CheckReport> nodeChecks) {
  static final NodeEntries EMPTY = new NodeEntries(Map.of(), Map.of());

  static NodeEntries of(Collection<ServiceInstance> registered, String livenessId) {
    List<ServiceInstance> instances = registered.stream().map(DrainCheck::addedTo).toList();
    Map<String, CheckReport> nodeChecks = new LinkedHashMap<>();
    Map<String, Integer> uses = new TreeMap<>(String.CASE_INSENSITIVE_ORDER); // as in Consul
    uses.put(livenessId, 1);
    // The servers remove a node that has this check but is not in their pool.
    uses.put(NodeIdentity.SERF_HEALTH, 1);
    Set<String> reserved = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    reserved.addAll(uses.keySet());
    for (ServiceInstance instance : instances) {
      for (CheckReport check : instance.checks()) {
        if (check.isNodeCheck() && !reserved.contains(check.id())) {
          nodeChecks.putIfAbsent(check.id(), check);
        } else {
          uses.merge(check.id(), 1, Integer::sum);
        }
      }
    }
    nodeChecks.keySet().forEach(id -> uses.merge(id, 1, Integer::sum));

    Map<String, ServiceInstance> services = new LinkedHashMap<>();
    for (ServiceInstance instance : instances) {
      List<CheckReport> checks = new ArrayList<>();
      for (CheckReport check : instance.checks()) {
        if (!check.isNodeCheck() || !nodeChecks.containsKey(check.id())) {
          boolean keepsId = uses.getOrDefault(check.id(), 0) == 1;
          checks.add(NodeChecks.unmark(keepsId ? check : qualified(instance, check)));
        }
      }
      services.put(instance.id(), instance.toBuilder().checks(checks).build());
    }
    return new NodeEntries(services, nodeChecks);
  }

  private static CheckReport qualified(ServiceInstance instance, CheckReport check) {
    return CheckReport.builder(instance.id() + ":" + check.id(), check.status())
        .name(check.name())
        .type(check.type())
        .notes(check.notes())
        .output(check.output())
        .build();
  }
}
