package io.paceline.simulator.swarm;

import static io.paceline.simulator.swarm.Orchestrator.firstReplicas;
import static java.util.stream.Collectors.toSet;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.SimulationOptions.Checks;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import io.paceline.simulator.check.Checkers;
import io.paceline.simulator.check.UserEventsSurviveRestarts;
import io.paceline.simulator.swarm.Orchestrator.Ending;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Does to a cluster what containers and autoscaling do, and checks one property: within 90 s of the
 * last change, members that can reach each other and a common seed are one cluster, ready, with
 * current and exact answers, and nobody has run a command. Members also fire events throughout,
 * which {@link UserEventsSurviveRestarts} checks.
 *
 * <p>The network is sound, and no member has a data directory. If no seed is left, the members may
 * form several clusters, but their answers must still be current and free of stopped members.
 * Single-use and not thread-safe.
 */
public final class OrdinaryLife {
  private static final Duration BOUND = Duration.ofSeconds(90);

  /** How long the property must go on holding after the bound. */
  private static final Duration AFTERWARDS = Duration.ofSeconds(10);

  private static final Duration STEP = Duration.ofSeconds(5);

  /** The number of series of changes. The property is checked after each. */
  private static final int SERIES = 2;

  private static final int MAX_CHANGES = 3;
  private static final int MAX_ROLLOUT_STEPS = 6;

  /** The largest cluster in which the invariants are checked after every event too. */
  private static final int MAX_CHECKED_SIZE = 12;

  /** The number of events that make a cluster old, so that it rejects a new member's clock. */
  private static final int AGING_EVENTS = 600;

  private static final int MAX_AGED_SIZE = 30;

  private enum Change {
    SCALE,
    SCALE_TO_ONE,
    SCALE_TO_ZERO_AND_BACK,
    RESTART_ALL_SEEDS,
    RESTART_ONE_THREE_TIMES,
    REPLACE_EVERY_MEMBER,
    LOSE_ABOUT_HALF
  }

  private final long seed;
  private final SeededRandom random;
  private final Deployment deployment;
  private final Simulation simulation;
  private final Orchestrator orchestrator;
  private final UserEventsSurviveRestarts userEvents;
  private final List<String> changes = new ArrayList<>();

  /**
   * @param trace receives one line per event, or null to disable tracing
   */
  public OrdinaryLife(long seed, @Nullable Consumer<String> trace) {
    this.seed = seed;
    random = new SeededRandom(SeededRandom.mix(seed));
    deployment = Deployment.draw(random);
    boolean checksInvariants = deployment.size() <= MAX_CHECKED_SIZE;
    simulation =
        new Simulation(
            random.nextLong(),
            SimulationOptions.lan()
                .withDataDirectories(false)
                .withChecks(checksInvariants ? Checks.EVENTS : Checks.NONE)
                .withTrace(trace));
    if (checksInvariants) {
      Checkers.all(simulation).forEach(simulation::watch);
    }
    userEvents = new UserEventsSurviveRestarts(simulation);
    simulation.watch(userEvents);
    orchestrator = new Orchestrator(simulation, deployment, random.split());
  }

  /** Runs the simulation. Violations are returned in the report rather than thrown. */
  public SwarmReport run() {
    Duration longest = Duration.ZERO;
    Throwable failure = null;
    try {
      orchestrator.start(firstReplicas(deployment.size()));
      for (int series = 0; series < SERIES; series++) {
        if (series > 0 && deployment.size() <= MAX_AGED_SIZE && random.nextBoolean()) {
          fireEvents(AGING_EVENTS);
          simulation.run(Duration.ofSeconds(30));
        }
        for (int left = random.nextInt(series, MAX_CHANGES + 1); left > 0; left--) {
          pause();
          apply(random.pick(List.of(Change.values())), random.pick(List.of(Ending.values())));
        }
        Duration taken = settle();
        userEvents.requireDelivered(orchestrator.hasRunningSeed());
        longest = taken.compareTo(longest) > 0 ? taken : longest;
      }
    } catch (InvariantViolation e) {
      failure = e;
    }
    return new SwarmReport(
        seed,
        "life --seed " + seed,
        deployment + ", " + changes,
        simulation.now(),
        longest,
        simulation.events(),
        simulation.traceHash(),
        failure);
  }

  private void apply(Change change, Ending ending) {
    List<Integer> running = orchestrator.running();
    String text = change + " of " + running.size() + " (" + ending + ")";
    simulation.note(text);
    changes.add(text + " at " + simulation.now().toSeconds() + " s");
    switch (change) {
      case SCALE -> scaleTo(1 + random.nextInt(deployment.size()), ending);
      case SCALE_TO_ONE -> scaleTo(1, ending);
      case SCALE_TO_ZERO_AND_BACK -> restart(firstReplicas(deployment.size()), ending);
      case RESTART_ALL_SEEDS -> restart(firstReplicas(deployment.seedCount()), ending);
      case RESTART_ONE_THREE_TIMES -> {
        List<Integer> one = List.of(random.pick(running));
        for (int i = 0; i < 3; i++) {
          pause();
          restart(one, ending);
        }
      }
      case REPLACE_EVERY_MEMBER -> rollOut(running, ending);
      case LOSE_ABOUT_HALF -> {
        int survivor = random.pick(running);
        orchestrator.stop(
            running.stream().filter(one -> one != survivor && random.nextBoolean()).toList(),
            ending);
      }
    }
  }

  private void scaleTo(int size, Ending ending) {
    orchestrator.stop(orchestrator.running().stream().filter(one -> one >= size).toList(), ending);
    orchestrator.start(firstReplicas(size));
  }

  private void restart(List<Integer> replicas, Ending ending) {
    orchestrator.stop(replicas, ending);
    pause();
    orchestrator.start(replicas);
  }

  private void rollOut(List<Integer> replicas, Ending ending) {
    int steps = 1 + random.nextInt(Math.min(replicas.size(), MAX_ROLLOUT_STEPS));
    for (int step = 0; step < steps; step++) {
      pause();
      orchestrator.replace(
          replicas.subList(step * replicas.size() / steps, (step + 1) * replicas.size() / steps),
          ending);
    }
  }

  private void fireEvents(int count) {
    List<VirtualNode> members = orchestrator.members();
    if (!members.isEmpty()) {
      VirtualNode sender = random.pick(members);
      for (int i = 0; i < count; i++) {
        orchestrator.fireEvent(sender);
      }
    }
  }

  /**
   * Waits for a moment, for about the time that detects a failure, or for much longer. A member
   * then fires an event.
   */
  private void pause() {
    simulation.run(Duration.ofMillis(random.nextInt(random.pick(List.of(1_000, 10_000, 45_000)))));
    fireEvents(1);
  }

  /** Checks the property, and returns the time from which it held without interruption. */
  private Duration settle() {
    Duration heldFrom = Duration.ZERO;
    for (Duration elapsed = Duration.ZERO;
        elapsed.compareTo(BOUND.plus(AFTERWARDS)) <= 0;
        elapsed = elapsed.plus(STEP)) {
      Optional<String> problem = problem();
      if (problem.isPresent()) {
        if (elapsed.compareTo(BOUND) >= 0) {
          throw new InvariantViolation(
              elapsed.toSeconds() + " s after the last change, " + problem.get());
        }
        heldFrom = elapsed.plus(STEP);
      }
      simulation.run(STEP);
    }
    return heldFrom;
  }

  private Optional<String> problem() {
    List<String> services = orchestrator.services();
    Optional<String> problem =
        orchestrator.hasRunningSeed() ? new Agreement(simulation).difference() : Optional.empty();
    for (VirtualNode node : orchestrator.members()) {
      problem = problem.or(() -> wrongAnswer(node, services)).or(() -> leftover(node));
    }
    return problem;
  }

  /** Describes an answer that is not current, or that lists an instance of a stopped member. */
  private Optional<String> wrongAnswer(VirtualNode node, List<String> services) {
    for (String service : services) {
      ServiceView view = node.catalog().service(service);
      if (!view.freshness().isCurrent()) {
        return Optional.of("the answer of " + node + " for " + service + " is " + view.freshness());
      }
      for (ServiceEntry entry : view.entries()) {
        VirtualNode owner = simulation.node(entry.node().name());
        if (!owner.isUp() || !entry.address().equals(owner.address().host())) {
          return Optional.of(
              node + " lists " + service + " of " + owner + " at " + entry.address());
        }
      }
    }
    return Optional.empty();
  }

  /** Describes a failed member whose address now belongs to a member that the node knows. */
  private static Optional<String> leftover(VirtualNode node) {
    Set<InetSocketAddress> taken =
        node.members().stream()
            .filter(member -> member.status().isUp())
            .map(Member::address)
            .collect(toSet());
    return node.members().stream()
        .filter(
            member -> member.status() == MemberStatus.FAILED && taken.contains(member.address()))
        .findFirst()
        .map(member -> node + " still lists " + member.name() + ", which was replaced, as failed");
  }
}
