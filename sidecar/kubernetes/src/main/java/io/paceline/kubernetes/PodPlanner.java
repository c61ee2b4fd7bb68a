package io.paceline.kubernetes;

import io.paceline.catalog.ServiceInstance;
import io.paceline.kubernetes.PodFacts.Listing;
import io.paceline.kubernetes.PodFacts.Node;
import io.paceline.kubernetes.PodFacts.Phase;
import io.paceline.kubernetes.PodFacts.Takeover;
import io.paceline.kubernetes.PodPlan.Exit;
import io.paceline.kubernetes.PodPlan.Role;
import io.paceline.kubernetes.PodPlan.StandIns;
import io.paceline.kubernetes.PodPlan.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Decides which pods an agent registers and what it advertises about them (ADR 17). {@link #plan}
 * is a pure function that has no side effects and does not read the clock.
 */
final class PodPlanner {
  /**
   * The maximum number of nodes that an agent stands in for. This bounds its workload and its tag
   * size.
   */
  static final int STAND_INS_MAX = 8;

  private final BiPredicate<String, String> allows;
  private final Duration overlap;

  /**
   * Creates a planner.
   *
   * @param allows tests whether a namespace may register a service
   * @param overlap how long it takes another agent's instances to propagate to all members
   */
  PodPlanner(BiPredicate<String, String> allows, Duration overlap) {
    this.allows = allows;
    this.overlap = overlap;
  }

  PodPlan plan(State state, PodFacts facts) {
    Node own = facts.own();
    Role role = role(state, facts);
    StandIns standIns = standIns(state, facts);
    List<Node> kept =
        facts.standIns().stream().filter(node -> standIns.keep().contains(node.name())).toList();

    Set<String> served = new TreeSet<>(role == Role.SERVING ? Set.of(own.name()) : Set.of());
    Set<String> incomplete = new TreeSet<>();
    Set<String> stored = Set.of();
    Optional<List<PodService>> wanted = Optional.empty();
    if (role == Role.HOLDING && own.listing() == Listing.NONE) {
      // Skip reconciliation until the first pod list arrives. Otherwise, the instances restored
      // from disk would be removed.
      stored = state.storedServices();
      incomplete.addAll(stored);
    } else {
      List<Node> running = kept.stream().filter(Node::running).toList();
      wanted = Optional.of(wanted(role, running, facts));
      for (Node node : running) {
        if (node.listing() == Listing.CURRENT) {
          served.add(node.name());
        } else {
          incomplete.addAll(serviceNames(node));
        }
      }
    }
    if (role == Role.RELEASED
        && facts.phase() == Phase.RUNNING
        && own.takeover() == Takeover.NONE) {
      // The stand-in is gone, so no agent is registering these pods.
      incomplete.addAll(serviceNames(own));
    }

    Map<String, Long> takenOverAt = new HashMap<>();
    Stream.concat(kept.stream(), role == Role.SERVING ? Stream.empty() : Stream.of(own))
        .filter(PodPlanner::isTakenOver)
        .forEach(node -> takenOverAt.put(node.name(), takenOverAt(node, state, facts)));
    return new PodPlan(
        new State(role, state.hasServed() || role == Role.SERVING, stored, takenOverAt),
        standIns,
        failedOnDeletedNodes(facts),
        wanted,
        /* inherit= */ role == Role.SERVING && !state.hasServed(),
        served,
        incomplete,
        /* stale= */ own.listing() != Listing.CURRENT || facts.phase() == Phase.EXITING,
        exit(facts));
  }

  private Role role(State state, PodFacts facts) {
    Node own = facts.own();
    if (facts.phase() == Phase.RUNNING && facts.joined() && own.listing() == Listing.CURRENT) {
      return Role.SERVING;
    }
    if (state.role() == Role.RELEASED || !own.running() || mayRelease(own, state, facts)) {
      return Role.RELEASED;
    }
    // On exit, release the instances even if the stand-in rejected one of them. Otherwise, the rest
    // would stay registered here and go stale.
    return facts.phase() == Phase.EXITING && own.takeover() != Takeover.NONE
        ? Role.RELEASED
        : Role.HOLDING;
  }

  private StandIns standIns(State state, PodFacts facts) {
    NodeAgents agents = facts.agents();
    List<String> assigned = agents.assignedTo(facts.own().name());
    Set<String> keep = new TreeSet<>();
    Set<String> start = new TreeSet<>();
    List<String> notRunning = new ArrayList<>();
    for (Node node : facts.standIns()) {
      boolean needed = node.running() || assigned.contains(node.name());
      if (needed && agents.contains(node.name()) && !mayRelease(node, state, facts)) {
        keep.add(node.name());
        if (!node.running()) {
          notRunning.add(node.name());
        }
      }
    }
    for (String node : assigned) {
      if (keep.contains(node)) {
        continue;
      }
      if (keep.size() + start.size() == STAND_INS_MAX) {
        Optional<String> displaced = agents.displacedBy(node, notRunning);
        if (displaced.isEmpty()) {
          continue;
        }
        keep.remove(displaced.get());
        start.remove(displaced.get());
        notRunning.remove(displaced.get());
      }
      start.add(node);
      notRunning.add(node);
    }
    return new StandIns(keep, start);
  }

  private static List<PodService> wanted(Role role, List<Node> others, PodFacts facts) {
    Stream<Node> own = role == Role.RELEASED ? Stream.empty() : Stream.of(facts.own());
    return Stream.concat(own, others.stream())
        .flatMap(node -> node.services().stream())
        // Delay new registrations until the catalog has arrived, because an instance may inherit
        // maintenance mode from it.
        .filter(service -> facts.joined() || facts.registered().contains(service.id()))
        .toList();
  }

  /** Returns whether another agent has served the node for the whole overlap period. */
  private boolean mayRelease(Node node, State state, PodFacts facts) {
    return isTakenOver(node)
        && facts.nowNanos() - takenOverAt(node, state, facts) >= overlap.toNanos();
  }

  private static boolean isTakenOver(Node node) {
    return switch (node.takeover()) {
      case NONE -> false;
      // If our pod list is stale, don't wait for the other agent to copy every instance. The list
      // may include deleted pods, which will never be copied.
      case ANNOUNCED -> node.listing() != Listing.CURRENT;
      case COPIED -> true;
    };
  }

  private static long takenOverAt(Node node, State state, PodFacts facts) {
    return state.takenOverAtNanos().getOrDefault(node.name(), facts.nowNanos());
  }

  /** Returns the names of the services that the node's pods are allowed to register. */
  private List<String> serviceNames(Node node) {
    return node.services().stream()
        .flatMap(
            service ->
                service.described().stream()
                    .map(ServiceInstance::service)
                    .filter(name -> allows.test(service.pod().namespace(), name)))
        .toList();
  }

  private static List<String> failedOnDeletedNodes(PodFacts facts) {
    return facts.standIns().stream()
        .filter(Node::deleted)
        .flatMap(node -> facts.agents().failedOn(node.name()).stream())
        .toList();
  }

  private static Exit exit(PodFacts facts) {
    if (facts.phase() == Phase.RUNNING) {
      return Exit.NOT_REQUESTED;
    }
    return facts.agents().hasPeerOf(facts.own().name()) ? Exit.WHEN_EMPTY : Exit.NOW;
  }
}
