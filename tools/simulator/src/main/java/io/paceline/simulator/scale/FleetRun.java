package io.paceline.simulator.scale;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.Traffic;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Measures the cost of deployments in a simulated {@link SampleFleet} cluster, counting bytes like
 * {@link Traffic#bytes}. Each instance supports one measurement.
 */
public final class FleetRun {
  /** The period over which rollout traffic is measured. */
  public static final Duration WINDOW = Duration.ofSeconds(20);

  /** The default of {@code GossipConfig.leaveTimeout}, after which {@code close()} gives up. */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration SETTLE = Duration.ofSeconds(5);
  private static final Duration STEP = Duration.ofMillis(250);
  private static final Duration BOUND = Duration.ofMinutes(10);

  /**
   * The result of a rollout.
   *
   * @param failed the number of members reported as failed by any peer
   * @param slowestStop the longest time a member took to drain and leave
   * @param converged the time until all views matched the new set of members and instances
   * @param bytesPerMember the bytes sent during the {@link #WINDOW}, divided by the cluster size
   * @param compressedBytesPerMember the bytes per member after compression, estimated from every
   *     tenth member
   */
  public record Rollout(
      int failed,
      Duration slowestStop,
      Duration converged,
      long bytesPerMember,
      OptionalLong compressedBytesPerMember) {}

  private final Simulation simulation;
  private final List<VirtualNode> first;
  private int registered;

  /** Starts an already converged cluster. */
  public FleetRun(long seed, int members) {
    SimulationOptions options = SimulationOptions.lan().withChecks(SimulationOptions.Checks.NONE);
    simulation =
        ConvergedStart.authenticated(
            seed, options, IntStream.range(0, members).mapToObj(SampleFleet::pod).toList());
    first = List.copyOf(simulation.nodes());
    simulation.watch(new Deliveries());
  }

  /**
   * Replaces a tenth of the members at once. Only the replaced members and their successors own
   * instances.
   */
  public Rollout rollout(int instancesEach) {
    List<VirtualNode> old = first.subList(0, first.size() / 10);
    old.forEach(node -> register(node, instancesEach));
    simulation.run(SETTLE);

    Stops stops = new Stops();
    simulation.watch(stops);
    Duration start = simulation.now();
    Duration end = start.plus(WINDOW);
    Predicate<VirtualNode> inWindow = node -> simulation.now().compareTo(end) < 0;
    Traffic traffic = Traffic.of(simulation, inWindow);
    Traffic sample = Traffic.compressed(simulation, inWindow.and(node -> node.index() % 10 == 0));
    for (VirtualNode node : old) {
      register(join(first.get(old.size() + node.index())), instancesEach);
      drain(node);
    }

    Agreement agreement = new Agreement(simulation);
    while (old.stream().anyMatch(VirtualNode::isUp) || !agreement.holds()) {
      if (simulation.now().compareTo(BOUND) > 0) {
        throw new InvariantViolation("the rollout did not end: " + agreement.difference());
      }
      simulation.run(STEP);
    }
    Duration converged = simulation.now().minus(start);
    // Keep running in case a pending suspicion expires.
    simulation.run(WINDOW);
    return new Rollout(
        stops.failed.size(),
        stops.last.minus(start),
        converged,
        traffic.bytes() / first.size(),
        OptionalLong.of(10 * sample.bytes() / first.size()));
  }

  /**
   * Returns the number of bytes an owner sends from the start of its drain until all members have
   * acknowledged it.
   */
  public long drainBytes(int instances) {
    VirtualNode owner = first.get(0);
    register(owner, instances);
    simulation.run(SETTLE);

    List<Acknowledgements> outcomes = new ArrayList<>();
    simulation.watch(
        new Checker() {
          @Override
          public void onEvent(VirtualNode node, EngineEvent event) {
            if (event instanceof EngineEvent.Acknowledged acknowledged) {
              outcomes.add(acknowledged.outcome());
            }
          }
        });
    Traffic traffic = Traffic.of(simulation, owner::equals);
    drain(owner);
    if (!simulation.runUntil(() -> !outcomes.isEmpty(), BOUND) || !outcomes.get(0).isComplete()) {
      throw new InvariantViolation("the drain was not acknowledged: " + outcomes);
    }
    return traffic.bytes();
  }

  /**
   * Returns the factor by which idle traffic has grown 15 minutes after the given number of members
   * join and leave.
   */
  public double idleGrowth(int formerMembers) {
    long before = idleBytes();
    for (int i = 0; i < formerMembers; i++) {
      VirtualNode pod = join(first.get(i % first.size()));
      simulation.run(SETTLE);
      pod.command(new Command.Leave());
    }
    return (double) idleBytes() / before;
  }

  private long idleBytes() {
    simulation.run(Duration.ofMinutes(15));
    Duration end = simulation.now().plus(BOUND);
    Traffic traffic = Traffic.of(simulation, node -> simulation.now().compareTo(end) < 0);
    simulation.run(BOUND);
    return traffic.bytes();
  }

  private VirtualNode join(VirtualNode seed) {
    VirtualNode node = simulation.addNode(SampleFleet.pod(simulation.nodes().size()));
    node.start(List.of(seed.name()));
    return node;
  }

  private void register(VirtualNode owner, int instances) {
    for (int i = 0; i < instances; i++) {
      owner.command(
          new Command.Register(SampleFleet.instance(registered++).node(owner.name()).build()));
    }
  }

  private void drain(VirtualNode owner) {
    Instant until = Instant.EPOCH.plus(simulation.now()).plus(BOUND);
    List<ServiceInstance> draining =
        owner.services().stream()
            .map(it -> InstanceBuilder.from(it).drainingUntil(until).build())
            .toList();
    owner.command(new Command.Reserve(draining, List.of()));
    owner.command(new Command.PublishReserved(draining));
    owner.command(new Command.AwaitAcks(1));
  }

  /**
   * Simulates listeners that return immediately. An engine only acks after its listeners return.
   */
  private final class Deliveries implements Checker {
    @Override
    public void onEvent(VirtualNode node, EngineEvent event) {
      if (event instanceof EngineEvent.DeliveryAwaited) {
        simulation.schedule(
            Duration.ZERO,
            () -> {
              if (node.isUp()) {
                node.command(new Command.Delivered());
              }
            });
      }
    }
  }

  /** Stops a member after its drain, as {@code GossipNode.close()} does. */
  private final class Stops implements Checker {
    final Set<String> failed = new HashSet<>();
    Duration last = Duration.ZERO;

    @Override
    public void onEvent(VirtualNode node, EngineEvent event) {
      if (event instanceof EngineEvent.Acknowledged) {
        simulation.schedule(Duration.ZERO, () -> node.command(new Command.Leave()));
        simulation.schedule(
            LEAVE_TIMEOUT,
            () -> {
              if (node.isUp()) {
                node.crash(true);
              }
            });
      }
    }

    @Override
    public void onStopping(VirtualNode node) {
      last = simulation.now();
    }

    @Override
    public void onMembership(VirtualNode node, SerfMemberEvent event) {
      if (event instanceof SerfMemberEvent.Failed) {
        failed.add(event.member().name());
      }
    }
  }
}
