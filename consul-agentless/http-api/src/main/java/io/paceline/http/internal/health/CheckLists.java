package io.paceline.http.internal.health;

import static io.paceline.catalog.internal.snapshot.NodeChecks.SERF_HEALTH;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.snapshot.DrainCheck;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.common.internal.validation.Names;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.http.internal.local.LocalAgent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Builds the check lists for API responses. As in Consul, an instance's node checks come first, and
 * checks are otherwise sorted by ID.
 */
public final class CheckLists {
  private static final Comparator<CheckJson> BY_ID = Comparator.comparing(CheckJson::checkId);

  private static final Comparator<CheckJson> ORDER =
      Comparator.<CheckJson, Boolean>comparing(check -> !check.isOfNode())
          .thenComparing(check -> !check.checkId().equals(SERF_HEALTH.id()))
          .thenComparing(BY_ID);

  private final ManagedRegistry registry;
  private final String self;
  private final List<Member> members;

  /** Creates a registry-only view, which is sufficient for {@link #ofAgent}. */
  public CheckLists(ManagedRegistry registry, String self) {
    this.registry = registry;
    this.self = self;
    this.members = List.of();
  }

  CheckLists(LocalAgent agent) {
    this.registry = agent.registry();
    this.self = agent.name();
    this.members = agent.members();
  }

  /** Returns the checks that determine an instance's health. */
  List<CheckJson> of(ServiceEntry entry) {
    List<CheckJson> checks = new ArrayList<>();
    for (CheckReport check : DrainCheck.addedTo(entry.instance()).checks()) {
      checks.add(timed(CheckJson.of(entry.instance(), withLatestOutput(entry, check))));
    }
    boolean known = checks.stream().anyMatch(check -> check.checkId().equals(SERF_HEALTH.id()));
    // Add serfHealth for gossip members. Instances from Consul already include their node checks.
    if (!known && MemberNode.isMember(entry.node())) {
      checks.add(CheckJson.ofNode(entry.node().name(), SERF_HEALTH));
    }
    checks.sort(ORDER);
    return checks;
  }

  /**
   * Returns the checks on these nodes and their services that have a wanted status, grouped by node
   * and without duplicates.
   *
   * @param instances at least those for which {@link #hasCheck} holds, in the catalog's order
   */
  List<CheckJson> ofNodes(
      List<NodeEntry> nodes, List<ServiceEntry> instances, Predicate<String> status) {
    // Usually few checks are wanted, so skip the other instances before converting anything.
    Map<String, List<ServiceEntry>> byNode =
        instances.stream()
            .filter(entry -> hasCheck(entry, status))
            .collect(Collectors.groupingBy(entry -> entry.node().name()));
    return nodes.stream()
        .flatMap(node -> ofNode(node, byNode.getOrDefault(node.name(), List.of())).stream())
        .filter(check -> status.test(check.status()))
        .toList();
  }

  /** Returns whether an instance can affect the list of the checks that have a wanted status. */
  static boolean hasCheck(ServiceEntry entry, Predicate<String> status) {
    for (CheckReport check : DrainCheck.addedTo(entry.instance()).checks()) {
      // A node check replaces the node's entry with the same ID, whatever its status.
      if (check.isNodeCheck() || status.test(check.status().text())) {
        return true;
      }
    }
    return false;
  }

  /** Returns all checks on a node and its instances. */
  List<CheckJson> ofNode(NodeEntry at, List<ServiceEntry> entries) {
    String node = at.name();
    Map<List<String>, CheckJson> checks = new LinkedHashMap<>();
    if (isMember(at)) {
      put(checks, CheckJson.ofNode(node, SERF_HEALTH));
    }
    for (CheckReport check : at.checks()) {
      put(checks, CheckJson.ofNode(node, check));
    }
    if (node.equals(self)) {
      registry.nodeChecks().forEach(check -> put(checks, timed(CheckJson.ofNode(node, check))));
    }
    entries.stream().flatMap(entry -> of(entry).stream()).forEach(check -> put(checks, check));
    List<CheckJson> sorted = new ArrayList<>(checks.values());
    sorted.sort(BY_ID);
    return sorted;
  }

  /** Returns the checks of the local node and its services. */
  public List<CheckJson> ofAgent(List<ServiceInstance> registrations) {
    List<CheckJson> checks = new ArrayList<>();
    registry.nodeChecks().forEach(check -> checks.add(timed(CheckJson.ofNode(self, check))));
    for (ServiceInstance instance : registrations) {
      for (CheckReport check : DrainCheck.addedTo(instance).checks()) {
        CheckJson json = timed(CheckJson.of(instance, check));
        if (!json.isOfNode()) {
          checks.add(json);
        }
      }
    }
    checks.sort(BY_ID);
    return checks;
  }

  /** Returns whether a node is a member. */
  private boolean isMember(NodeEntry node) {
    return Members.find(members, node.name()).isPresent();
  }

  private static void put(Map<List<String>, CheckJson> checks, CheckJson check) {
    checks.put(List.of(check.serviceId(), check.checkId()), check);
  }

  /**
   * Gives a check of this agent its latest output, if the status is the same. The catalogs can't
   * supply it, because output takes up to 5 minutes to reach the gossip catalog and is never
   * written to Consul.
   */
  public CheckReport withLatestOutput(ServiceEntry entry, CheckReport check) {
    if (!MemberNode.isOf(self, entry.node())) {
      return check;
    }
    ServiceInstance listed = entry.instance();
    List<CheckReport> latest =
        registry
            .registration(listed.id())
            .filter(own -> Names.equal(own.service(), listed.service()))
            .map(ServiceInstance::checks)
            .orElse(List.of());
    for (CheckReport local : latest) {
      String idInConsul = listed.id() + ":" + local.id();
      if (local.status() == check.status()
          && (check.id().equals(local.id()) || check.id().equals(idInConsul))) {
        return check.toBuilder().output(local.output()).build();
      }
    }
    return check;
  }

  /**
   * Adds timing settings to a local check. These settings are not gossiped, so remote checks have
   * none.
   */
  private CheckJson timed(CheckJson check) {
    if (!check.node().equals(self)) {
      return check;
    }
    return registry
        .service(check.serviceId())
        .flatMap(owner -> owner.check(check.checkId()))
        .map(check::withTimesOf)
        .orElse(check);
  }
}
