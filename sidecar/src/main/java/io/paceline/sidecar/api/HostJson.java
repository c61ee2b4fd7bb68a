package io.paceline.sidecar.api;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.catalog.internal.snapshot.NodeChecks;
import io.paceline.sidecar.api.DiagnosedInstanceJson.CheckJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A host as JSON: a member together with its node in Consul, or any other node of the catalog.
 *
 * @param checks the node checks that are not passing
 */
record HostJson(String name, String address, int instances, List<CheckJson> checks) {

  static List<HostJson> all(Diagnoser.Evidence evidence) {
    Map<String, Tally> hosts = new TreeMap<>();
    evidence.past().gossip().nodes().forEach(node -> tally(hosts, node).add(node.checks()));
    evidence.catalog().nodes().forEach(node -> tally(hosts, node).add(node.checks()));
    for (ServiceView view : evidence.catalog().services()) {
      for (ServiceEntry entry : view.entries()) {
        Tally host = tally(hosts, entry.node());
        host.instances++;
        host.add(entry.instance().checks().stream().filter(CheckReport::isNodeCheck).toList());
      }
    }
    return hosts.values().stream().map(Tally::toJson).toList();
  }

  private static Tally tally(Map<String, Tally> hosts, NodeEntry node) {
    return hosts.computeIfAbsent(MemberNode.hostName(node), name -> new Tally(node));
  }

  private static final class Tally {
    final NodeEntry node;
    // Gossip and Consul give a check the same name, but not always the same ID.
    final Map<String, CheckJson> failingByName = new LinkedHashMap<>();
    int instances;

    Tally(NodeEntry node) {
      this.node = node;
    }

    void add(List<CheckReport> checks) {
      for (CheckReport check : checks) {
        if (check.status() != HealthStatus.PASSING) {
          failingByName.putIfAbsent(
              check.name(), CheckJson.of(NodeChecks.mark(check), /* isLatest= */ false));
        }
      }
    }

    HostJson toJson() {
      return new HostJson(
          MemberNode.hostName(node),
          node.address(),
          instances,
          List.copyOf(failingByName.values()));
    }
  }
}
