package io.paceline.simulator.check;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the cluster has converged. Every running node must see all running nodes, and no
 * others, as alive, with their current incarnations, tags and registered services. Its catalog must
 * also be current.
 */
public final class Agreement {
  private static final Comparator<ServiceInstance> BY_OWNER_AND_ID =
      Comparator.comparing((ServiceInstance instance) -> instance.node().orElseThrow())
          .thenComparing(ServiceInstance::id);

  private final Simulation simulation;

  public Agreement(Simulation simulation) {
    this.simulation = simulation;
  }

  public boolean holds() {
    return difference().isEmpty();
  }

  /** Describes the first difference found, or returns empty if all nodes agree. */
  public Optional<String> difference() {
    return differenceInContent().or(this::differenceInFreshness);
  }

  private Optional<String> differenceInContent() {
    // Never iterated, so hash order cannot affect the run.
    Map<String, Member> up = new HashMap<>();
    List<ServiceInstance> services = new ArrayList<>();
    for (VirtualNode node : simulation.nodes()) {
      if (node.isUp()) {
        up.put(node.name(), node.localMember());
        services.addAll(node.services());
      }
    }
    services.sort(BY_OWNER_AND_ID);
    for (VirtualNode node : simulation.nodes()) {
      if (node.isUp()) {
        Optional<String> difference = members(node, up).or(() -> services(node, services));
        if (difference.isPresent()) {
          return difference;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> members(VirtualNode node, Map<String, Member> up) {
    Set<String> missing = new HashSet<>(up.keySet());
    for (Member member : node.members()) {
      Member actual = up.get(member.name());
      if (actual == null) {
        if (member.status().isUp()) {
          return Optional.of(node.name() + " considers a stopped member alive: " + text(member));
        }
      } else if (!agrees(member, actual)) {
        return Optional.of(node.name() + " sees " + text(member) + " instead of " + text(actual));
      } else {
        missing.remove(member.name());
      }
    }
    return missing.stream().sorted().findFirst().map(name -> node.name() + " misses " + name);
  }

  private Optional<String> differenceInFreshness() {
    return simulation.nodes().stream()
        .filter(node -> node.isUp() && !node.catalog().freshness().isCurrent())
        .findFirst()
        .map(node -> "the catalog of " + node.name() + " is " + node.catalog().freshness());
  }

  private static boolean agrees(Member seen, Member actual) {
    return seen.status() == MemberStatus.ALIVE
        && !seen.suspect()
        && seen.incarnation() == actual.incarnation()
        && seen.tags().equals(actual.tags());
  }

  private static Optional<String> services(VirtualNode node, List<ServiceInstance> registered) {
    List<ServiceInstance> shown = new ArrayList<>();
    for (ServiceView view : node.catalog().services()) {
      for (ServiceEntry entry : view.entries()) {
        shown.add(entry.instance());
      }
    }
    shown.sort(BY_OWNER_AND_ID);
    if (shown.equals(registered)) {
      return Optional.empty();
    }
    Optional<String> extra =
        first(shown, registered).map(text -> " shows " + text + ", which is not registered");
    Optional<String> missing = first(registered, shown).map(text -> " misses " + text);
    return extra
        .or(() -> missing)
        .or(() -> Optional.of(" shows a service twice"))
        .map(text -> node.name() + text);
  }

  private static Optional<String> first(List<ServiceInstance> some, List<ServiceInstance> without) {
    return some.stream()
        .filter(instance -> !without.contains(instance))
        .map(Agreement::text)
        .findFirst();
  }

  private static String text(ServiceInstance instance) {
    return instance.service()
        + "/"
        + instance.node().orElseThrow()
        + "/"
        + instance.id()
        + " at port "
        + instance.port();
  }

  private static String text(Member member) {
    return member.name()
        + " "
        + member.status()
        + (member.suspect() ? " and suspect" : "")
        + " in incarnation "
        + member.incarnation()
        + " with "
        + member.tags();
  }
}
