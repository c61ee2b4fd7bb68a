package io.paceline.simulator.scale;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.engine.Command;
import io.paceline.gossip.swim.Mechanism;
import io.paceline.gossip.swim.SwimConfig;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.Traffic;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.report.MarkdownTable;
import java.io.PrintStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The command {@code crash}: how long the instance of a killed process stays in any catalog, and
 * what an idle member sends, with and without watches (ADR 97). The network is calm, and engines
 * need no CPU time.
 */
public final class CrashRun implements Checker {
  /** The mean life of a watch, so that each is renewed once on average. */
  private static final Duration IDLE = Duration.ofMinutes(3);

  /**
   * The window then has the first renewal of each watch, which comes after 150 to 210 s, and no
   * second.
   */
  private static final Duration SETTLE = Duration.ofSeconds(60);

  private static final Duration BOUND = Duration.ofMinutes(15);

  /** Handshake 3, request and response with their acks 4, close 3. */
  private static final int PACKETS_PER_CONNECTION = 10;

  /** The times until the last member has removed the instance, and an idle member's traffic. */
  record Result(
      Duration refused, Duration silent, double packetsPerSecond, double bytesPerSecond) {}

  private final Simulation simulation;
  private final Set<String> showing = new HashSet<>();
  private String service = "";

  CrashRun(long seed, int members, boolean watches) {
    Set<Mechanism> mechanisms = EnumSet.allOf(Mechanism.class);
    if (!watches) {
      mechanisms.remove(Mechanism.CRASH_WATCHES);
    }
    SimulationOptions options =
        SimulationOptions.lan()
            .withSwim(SwimConfig.lan().withMechanisms(mechanisms))
            .withChecks(SimulationOptions.Checks.NONE);
    simulation = ConvergedStart.cluster(seed, options, members);
    simulation.watch(this);
  }

  /** Runs both arms and prints a table. */
  public static void run(long seed, int members, PrintStream out) {
    out.println("seed " + seed + ": " + members + " members");
    MarkdownTable table =
        new MarkdownTable(
            "watches",
            "killed, ms",
            "killed with its address, ms",
            "idle packets/s",
            "idle bytes/s");
    for (boolean watches : List.of(true, false)) {
      Result result = new CrashRun(seed, members, watches).run();
      table.row(
          watches ? "with" : "without",
          number(result.refused.toNanos() / 1e6, 0),
          number(result.silent.toNanos() / 1e6, 0),
          number(result.packetsPerSecond, 2),
          number(result.bytesPerSecond, 0));
    }
    out.println(table);
  }

  Result run() {
    VirtualNode first = register(simulation.nodes().get(0));
    VirtualNode second = register(simulation.nodes().get(1));
    simulation.run(SETTLE);
    Traffic traffic = Traffic.of(simulation);
    simulation.run(IDLE);
    double memberSeconds = (double) simulation.nodes().size() * IDLE.toSeconds();
    long packets = traffic.packets() + PACKETS_PER_CONNECTION * traffic.streamsOpened();
    long bytes = traffic.bytes();
    Duration refused = kill(first, node -> node.crash(true));
    Duration silent = kill(second, VirtualNode::crashWithAddress);
    return new Result(refused, silent, packets / memberSeconds, bytes / memberSeconds);
  }

  private static VirtualNode register(VirtualNode owner) {
    ServiceInstance instance =
        ServiceInstance.builder(owner.name()).node(owner.name()).port(80).build();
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
  public void onMembership(VirtualNode node, MembershipEvent event) {
    if (event.member().name().equals(service) && node.catalog().service(service).isEmpty()) {
      showing.remove(node.name());
    }
  }
}
