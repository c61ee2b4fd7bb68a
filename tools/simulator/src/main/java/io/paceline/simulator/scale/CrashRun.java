package io.paceline.simulator.scale;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.Traffic;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.mutation.Mechanism;
import io.paceline.simulator.mutation.MutantLoader;
import io.paceline.simulator.report.MarkdownTable;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The {@code crash} command. Measures how long it takes for a killed process's instance to
 * disappear from all catalogs, and how much traffic an idle member sends with and without crash
 * watches (rule S1). Assumes a lossless network and zero processing time.
 */
public final class CrashRun implements Checker {
  /** The idle measurement window. It equals the mean lifetime of a watch connection. */
  private static final Duration IDLE = Duration.ofMinutes(3);

  /**
   * Delays the measurement so that it covers each watch's first renewal (after 150 to 210 s) but
   * not its second.
   */
  private static final Duration SETTLE = Duration.ofSeconds(60);

  private static final Duration BOUND = Duration.ofMinutes(15);

  /**
   * Three packets for the handshake, four for the request, response and acks, and three to close.
   */
  private static final int PACKETS_PER_CONNECTION = 10;

  /**
   * Caps the cluster size for the idle measurement. The per-member cost of watches does not depend
   * on size, and simulating 5,000 members would take over five minutes.
   */
  private static final int MAX_IDLE_MEMBERS = 500;

  /** Time for a registration to reach every member. */
  private static final Duration SPREAD = Duration.ofSeconds(4);

  /**
   * How long it takes all members to remove the instance, when connections to its owner are refused
   * and when they go unanswered.
   */
  record Hidden(Duration refused, Duration silent) {}

  /** An idle member's outbound traffic. */
  record Idle(double packetsPerSecond, double bytesPerSecond) {}

  private record KillTask(long seed, int members) implements Supplier<Hidden> {
    @Override
    public Hidden get() {
      return new CrashRun(seed, members).measureKills();
    }
  }

  private record IdleTask(long seed, int members) implements Supplier<Idle> {
    @Override
    public Idle get() {
      return new CrashRun(seed, members).measureIdle();
    }
  }

  private final Simulation simulation;
  private final Set<String> showing = new HashSet<>();
  private String service = "";

  private CrashRun(long seed, int members) {
    SimulationOptions options = SimulationOptions.lan().withChecks(SimulationOptions.Checks.NONE);
    simulation = ConvergedStart.cluster(seed, options, members);
    simulation.watch(this);
  }

  /** Measures and prints the removal time and the idle traffic. */
  public static void run(long seed, int members, PrintStream out) {
    Hidden hidden = kills(seed, members, true);
    out.printf(
        "seed %d, %d members: hidden everywhere after %d ms, or %d ms if the address vanishes"
            + " too%n",
        seed, members, hidden.refused.toMillis(), hidden.silent.toMillis());
    int idle = Math.min(members, MAX_IDLE_MEMBERS);
    MarkdownTable table = new MarkdownTable("members", "watches", "idle packets/s", "idle bytes/s");
    for (boolean watches : List.of(true, false)) {
      Idle sent = idle(seed, idle, watches);
      table.row(
          number(idle, 0),
          watches ? "with" : "without",
          number(sent.packetsPerSecond, 2),
          number(sent.bytesPerSecond, 0));
    }
    out.println(table);
  }

  static Hidden kills(long seed, int members, boolean watches) {
    return measure(new KillTask(seed, members), watches);
  }

  static Idle idle(long seed, int members, boolean watches) {
    return measure(new IdleTask(seed, members), watches);
  }

  private static <T> T measure(Supplier<T> task, boolean watches) {
    return watches ? task.get() : MutantLoader.without(Set.of(Mechanism.CRASH_WATCHES)).run(task);
  }

  private Hidden measureKills() {
    VirtualNode first = register(simulation.nodes().get(0));
    VirtualNode second = register(simulation.nodes().get(1));
    simulation.run(SPREAD);
    return new Hidden(
        kill(first, node -> node.crash(true)), kill(second, VirtualNode::crashWithAddress));
  }

  private Idle measureIdle() {
    simulation.run(SETTLE);
    Traffic traffic = Traffic.of(simulation);
    simulation.run(IDLE);
    double memberSeconds = (double) simulation.nodes().size() * IDLE.toSeconds();
    long packets = traffic.packets() + PACKETS_PER_CONNECTION * traffic.streamsOpened();
    return new Idle(packets / memberSeconds, traffic.bytes() / memberSeconds);
  }

  private static VirtualNode register(VirtualNode owner) {
    ServiceInstance instance = InstanceBuilder.of(owner.name()).node(owner.name()).port(80).build();
    owner.command(new Command.Register(instance));
    return owner;
  }

  private Duration kill(VirtualNode owner, Consumer<VirtualNode> how) {
    service = owner.name();
    how.accept(owner);
    for (VirtualNode node : simulation.nodes()) {
      if (node.isUp() && !node.catalog().service(service).isEmpty()) {
        showing.add(node.name());
      }
    }
    Duration start = simulation.now();
    if (showing.isEmpty() || !simulation.runUntil(showing::isEmpty, BOUND)) {
      throw new InvariantViolation(
          "the instance of " + owner + " was never shown, or never removed");
    }
    return simulation.now().minus(start);
  }

  @Override
  public void onMembership(VirtualNode node, SerfMemberEvent event) {
    if (event.member().name().equals(service) && node.catalog().service(service).isEmpty()) {
      showing.remove(node.name());
    }
  }
}
