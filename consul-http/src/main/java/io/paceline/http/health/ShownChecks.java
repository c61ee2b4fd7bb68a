package io.paceline.http.health;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.RegisteredCheck;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.serf.Members;
import io.paceline.http.json.GoDuration;
import io.paceline.http.json.ShownCheck;
import io.paceline.http.local.LocalAgent;
import io.paceline.http.registration.CheckJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A snapshot of checks in Consul's order: an instance's node checks first, otherwise by ID. */
public final class ShownChecks {
  private static final Comparator<ShownCheck> BY_ID =
      Comparator.comparing(check -> check.check().id());

  private static final Comparator<ShownCheck> ORDER =
      Comparator.<ShownCheck, Boolean>comparing(check -> !check.isOfNode())
          .thenComparing(check -> !check.check().id().equals("serfHealth"))
          .thenComparing(BY_ID);

  private final ServiceRegistry registry;
  private final String self;
  private final LocalOutputs outputs;
  private final List<Member> members;
  private final Set<String> linked = new LinkedHashSet<>();

  /** For {@link #ofAgent}, which reads the registry alone. */
  public ShownChecks(ServiceRegistry registry, String self) {
    this.registry = registry;
    this.self = self;
    this.outputs = new LocalOutputs(self, List.of());
    this.members = List.of();
  }

  ShownChecks(LocalAgent agent, LocalOutputs outputs) {
    this.registry = agent.registry();
    this.self = agent.name();
    this.outputs = outputs;
    this.members = agent.members();
    agent.catalog().remotes().forEach(remote -> linked.add(remote.name()));
  }

  /** The checks that determine an instance's health. */
  List<ShownCheck> of(ServiceEntry entry) {
    List<ShownCheck> checks = new ArrayList<>();
    for (CheckReport check : entry.instance().checks()) {
      checks.add(
          isRemote(entry.node())
              ? ShownCheck.of(entry, check)
              : timed(ShownCheck.of(entry, outputs.newest(entry, check))));
    }
    boolean known = checks.stream().anyMatch(check -> check.check().id().equals("serfHealth"));
    if (!known && isMember(entry.node())) { // Consul's instances bring their own
      checks.add(ShownCheck.serfHealth(entry.node().name()));
    }
    checks.sort(ORDER);
    return checks;
  }

  /** All checks of these nodes and their services, node by node, each check once. */
  List<ShownCheck> ofNodes(List<NodeEntry> nodes, CatalogSnapshot catalog) {
    Map<String, List<ServiceEntry>> byNode =
        catalog.services().stream()
            .flatMap(view -> view.entries().stream())
            .collect(Collectors.groupingBy(entry -> entry.node().name()));
    return nodes.stream()
        .flatMap(node -> ofNode(node, byNode.getOrDefault(node.name(), List.of())).stream())
        .toList();
  }

  /** All checks of one node and of its instances. */
  List<ShownCheck> ofNode(NodeEntry at, List<ServiceEntry> entries) {
    String node = at.name();
    Map<List<String>, ShownCheck> checks = new LinkedHashMap<>();
    if (isMember(at)) {
      put(checks, ShownCheck.serfHealth(node));
    }
    for (CheckReport check : at.checks()) {
      put(checks, ShownCheck.ofNode(node, check));
    }
    if (node.equals(self) && !isRemote(at)) {
      registry.nodeChecks().forEach(check -> put(checks, timed(ShownCheck.ofNode(node, check))));
    }
    entries.stream().flatMap(entry -> of(entry).stream()).forEach(check -> put(checks, check));
    List<ShownCheck> sorted = new ArrayList<>(checks.values());
    sorted.sort(BY_ID);
    return sorted;
  }

  /** The checks of the local node and its services. */
  public List<ShownCheck> ofAgent(List<ServiceInstance> registrations) {
    List<ShownCheck> checks = new ArrayList<>();
    registry.nodeChecks().forEach(check -> checks.add(timed(ShownCheck.ofNode(self, check))));
    for (ServiceInstance instance : registrations) {
      for (CheckReport check : instance.checks()) {
        ShownCheck shown = timed(ShownCheck.of(instance, check));
        if (!shown.isOfNode()) {
          checks.add(shown);
        }
      }
    }
    checks.sort(BY_ID);
    return checks;
  }

  private boolean isRemote(NodeEntry node) {
    return linked.contains(node.datacenter());
  }

  /** In a linked datacenter, members differ from external nodes by their tags. */
  private boolean isMember(NodeEntry node) {
    return isRemote(node)
        ? node.meta().containsKey(CatalogProtocol.TAG)
        : Members.find(members, node.name()).isPresent();
  }

  private static void put(Map<List<String>, ShownCheck> checks, ShownCheck check) {
    checks.put(List.of(check.serviceId(), check.check().id()), check);
  }

  /** The check intervals of peers are not gossiped. */
  private ShownCheck timed(ShownCheck check) {
    if (!check.node().equals(self)) {
      return check;
    }
    RegisteredCheck known = registry.checks().get(check.check().id());
    return known == null
        ? check
        : check.withTimes(
            GoDuration.text(CheckJson.interval(known.check())),
            GoDuration.text(CheckJson.timeout(known.check())));
  }
}
