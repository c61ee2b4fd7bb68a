package io.paceline.sidecar.api;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.catalog.internal.snapshot.NodeChecks;
import io.paceline.http.internal.catalog.InstanceState;
import io.paceline.sidecar.api.DiagnosedInstanceJson.CheckJson;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * A host as JSON: a member together with its node in Consul, or any other node of the catalog.
 *
 * @param checks the node checks that are not passing
 */
record HostJson(String name, String address, int instances, List<CheckJson> checks) {

  static List<HostJson> all(Diagnoser.Evidence evidence) {
    return of(evidence, entries(evidence)).toList();
  }

  /**
   * Returns the hosts that have a check that is not passing. Their instance counts are incomplete.
   */
  static List<HostJson> withFailingChecks(Diagnoser.Evidence evidence) {
    // Of most nodes in Consul, the agent knows only the checks that their instances carry.
    Stream<ServiceEntry> entries =
        evidence.isGossip()
            ? Stream.empty()
            : entries(evidence).filter(entry -> entry.instance().health() != HealthStatus.PASSING);
    return of(evidence, entries).filter(host -> !host.checks().isEmpty()).toList();
  }

  private static Stream<ServiceEntry> entries(Diagnoser.Evidence evidence) {
    return evidence.catalog().services().stream().flatMap(view -> view.entries().stream());
  }

  private static Stream<HostJson> of(Diagnoser.Evidence evidence, Stream<ServiceEntry> entries) {
    Map<String, Tally> hosts = new TreeMap<>();
    evidence.past().gossip().nodes().forEach(node -> tally(hosts, node).add(node.checks()));
    evidence.catalog().nodes().forEach(node -> tally(hosts, node).add(node.checks()));
    entries.forEach(
        entry -> {
          Tally host = tally(hosts, entry.node());
          host.instances++;
          host.add(entry.instance().checks().stream().filter(CheckReport::isNodeCheck).toList());
        });
    return hosts.values().stream().map(Tally::toJson);
  }

  private static Tally tally(Map<String, Tally> hosts, NodeEntry node) {
    return hosts.computeIfAbsent(MemberNode.hostName(node), _ -> new Tally(node));
  }

  private static final class Tally {
    final NodeEntry node;
    // Gossip and Consul give a check the same name, but not always the same ID.
    final Map<String, CheckReport> failingByName = new LinkedHashMap<>();
    int instances;

    Tally(NodeEntry node) {
      this.node = node;
    }

    void add(List<CheckReport> checks) {
      for (CheckReport check : checks) {
        if (check.status() != HealthStatus.PASSING) {
          failingByName.merge(
              check.name(),
              NodeChecks.mark(check),
              BinaryOperator.minBy(Comparator.comparing(InstanceState::of)));
        }
      }
    }

    HostJson toJson() {
      return new HostJson(
          MemberNode.hostName(node),
          node.address(),
          instances,
          failingByName.values().stream()
              .map(check -> CheckJson.of(check, /* isLatest= */ false))
              .toList());
    }
  }
}
