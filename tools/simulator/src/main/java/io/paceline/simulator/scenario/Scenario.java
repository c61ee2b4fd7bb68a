package io.paceline.simulator.scenario;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.swim.Tuning;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import io.paceline.simulator.check.Checkers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A fluent API for cluster tests in virtual time. Each step runs immediately and is printed.
 * Scenarios use the production engine with all checkers enabled. Not thread-safe.
 *
 * <pre>{@code
 * Scenario.cluster(5)
 *     .converge()
 *     .partition("a", "b")
 *     .hold(Duration.ofSeconds(30))
 *     .expect("a").sees("b").as(SwimState.DEAD)
 *     .heal()
 *     .converge();
 * }</pre>
 *
 * <p>A step that fails throws an {@link AssertionError} that lists the steps until then.
 */
public final class Scenario {
  /** Members are named a to z by default. Larger clusters need explicit names. */
  private static final int LETTERS = 26;

  /** A generous convergence timeout, since virtual time is cheap. */
  private static final Duration CONVERGE_BOUND = Duration.ofMinutes(10);

  private final Simulation simulation;
  private final Consumer<String> printer;
  private final Map<String, Map<String, ServiceInstance>> desired = new LinkedHashMap<>();
  private final List<String> steps = new ArrayList<>();

  private Scenario(List<String> names, long seed, SimulationOptions options, Consumer<String> out) {
    this.simulation = new Simulation(seed, options);
    this.printer = out;
    Checkers.all(simulation).forEach(simulation::watch);
    step("cluster of " + names + ", seed " + seed);
    names.forEach(simulation::addNode);
    simulation.nodes().forEach(node -> start(node, Tuning.NONE));
  }

  // ---- setup ----

  /** Creates members a, b, c … on a lossless network, using seed 1 and printing to System.out. */
  public static Scenario cluster(int size) {
    return cluster(size, 1, SimulationOptions.lan());
  }

  public static Scenario cluster(int size, long seed, SimulationOptions options) {
    if (size < 1 || size > LETTERS) {
      throw new IllegalArgumentException("size (" + size + ") must be 1 to " + LETTERS);
    }
    List<String> names = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      names.add(String.valueOf((char) ('a' + i)));
    }
    return cluster(names, seed, options, System.out::println);
  }

  /** Creates a cluster with the given member names. */
  public static Scenario cluster(String... names) {
    return cluster(List.of(names), 1, SimulationOptions.lan(), System.out::println);
  }

  /**
   * Creates a cluster with custom settings.
   *
   * @param out receives a line for each step
   */
  public static Scenario cluster(
      List<String> names, long seed, SimulationOptions options, Consumer<String> out) {
    return new Scenario(names, seed, options, out);
  }

  // ---- time ----

  /** Runs until every running member sees exactly the running members and their services. */
  public Scenario converge() {
    step("converge");
    Agreement agreement = new Agreement(simulation);
    if (!until(agreement::holds, CONVERGE_BOUND)) {
      throw failed("no agreement: " + agreement.difference().orElse(""));
    }
    return this;
  }

  /** Advances virtual time by the given duration. */
  public Scenario hold(Duration duration) {
    step("hold for " + text(duration));
    simulation.run(duration);
    return this;
  }

  // ---- the network ----

  /** Partitions the cluster into two halves, with the given members on opposite sides. */
  public Scenario partition(String one, String other) {
    List<VirtualNode> first = new ArrayList<>(List.of(node(one)));
    List<VirtualNode> second = new ArrayList<>(List.of(node(other)));
    for (VirtualNode node : simulation.nodes()) {
      if (!first.contains(node) && !second.contains(node)) {
        (first.size() <= second.size() ? first : second).add(node);
      }
    }
    return split(first, second);
  }

  /** Isolates one member from all others. */
  public Scenario isolate(String name) {
    List<VirtualNode> others = new ArrayList<>(simulation.nodes());
    others.remove(node(name));
    return split(List.of(node(name)), others);
  }

  private Scenario split(List<VirtualNode> first, List<VirtualNode> second) {
    step("partition " + first + " | " + second);
    simulation.split(List.of(first, second));
    return this;
  }

  /** Blocks traffic between two members. All other members can still reach both. */
  public Scenario cut(String one, String other) {
    step("cut " + one + " | " + other);
    simulation.split(List.of(List.of(node(one)), List.of(node(other))));
    return this;
  }

  /** Drops all traffic from {@code from} to {@code to}. The reverse direction is unaffected. */
  public Scenario mute(String from, String to) {
    step("mute " + from + " -> " + to);
    simulation.block(node(from), node(to));
    return this;
  }

  /**
   * Drops traffic on the given transport from one member to another. The reverse direction is
   * unaffected.
   */
  public Scenario drop(Transport transport, String from, String to) {
    step("drop " + transport + " " + from + " -> " + to);
    simulation.block(node(from), node(to), transport);
    return this;
  }

  /**
   * Drops traffic on the given transport between a member and all of its peers, as a firewall
   * would.
   */
  public Scenario drop(Transport transport, String name) {
    step("drop " + transport + " of " + name);
    VirtualNode one = node(name);
    for (VirtualNode other : simulation.nodes()) {
      if (other != one) {
        simulation.block(one, other, transport);
        simulation.block(other, one, transport);
      }
    }
    return this;
  }

  /** Partitions the cluster into two halves, both of which can still reach the given member. */
  public Scenario bridge(String name) {
    List<VirtualNode> others = new ArrayList<>(simulation.nodes());
    others.remove(node(name));
    int middle = others.size() / 2;
    List<VirtualNode> first = others.subList(0, middle);
    List<VirtualNode> second = others.subList(middle, others.size());
    step("bridge " + first + " | " + name + " | " + second);
    simulation.split(List.of(first, second));
    return this;
  }

  /** Holds traffic in one direction for the given duration, then delivers it in a burst. */
  public Scenario clog(String from, String to, Duration duration) {
    step("clog " + from + " -> " + to + " for " + text(duration));
    simulation.clog(node(from), node(to), duration);
    return this;
  }

  /** Sets the packet loss rate, from 0 to 1. */
  public Scenario lose(double part) {
    step("lose " + part);
    simulation.network(simulation.networkOptions().withLoss(part));
    return this;
  }

  /**
   * Delays each packet by one to two times {@code least}, plus a random delay that averages {@code
   * mean}.
   */
  public Scenario delay(Duration least, Duration mean) {
    step("delay " + text(least) + " + " + text(mean));
    simulation.network(simulation.networkOptions().withDelay(least, mean));
    return this;
  }

  /** Removes all network faults. */
  public Scenario heal() {
    step("heal");
    simulation.heal();
    simulation.network(simulation.options().network());
    return this;
  }

  // ---- members ----

  /** Kills the member's process, as {@code kill -9} does. */
  public Scenario crash(String name) {
    step("crash " + name);
    node(name).crash(true);
    return this;
  }

  /** Restarts a stopped member and re-registers its services. */
  public Scenario restart(String name) {
    return restart(name, node(name).tuning());
  }

  /** Restarts a stopped member with other timings, and re-registers its services. */
  public Scenario restart(String name, Tuning tuning) {
    step("restart " + name);
    start(node(name), tuning);
    return this;
  }

  /** Pauses the member's process, like a long garbage collection. */
  public Scenario pause(String name) {
    step("pause " + name);
    node(name).pause();
    return this;
  }

  public Scenario resume(String name) {
    step("resume " + name);
    node(name).resume();
    return this;
  }

  /** Delays all of the member's processing by the given lag. Zero restores normal speed. */
  public Scenario slow(String name, Duration lag) {
    step("slow " + name + " by " + text(lag));
    node(name).lag(lag.toNanos());
    return this;
  }

  /** Makes the member leave gracefully. Its process exits after the leave broadcast. */
  public Scenario leave(String name) {
    step("leave " + name);
    node(name).command(new Command.Leave());
    return this;
  }

  /** Registers an instance on the member, using the service name as its ID. */
  public Scenario register(String name, String service, int port) {
    return register(InstanceBuilder.of(service).node(name).port(port).build());
  }

  /** Registers an instance on the member named in its node field. */
  public Scenario register(ServiceInstance instance) {
    String owner = instance.node().orElseThrow();
    step("register " + instance.id() + " at " + owner);
    desired(owner).put(instance.id(), instance);
    node(owner).command(new Command.Register(instance));
    return this;
  }

  public Scenario deregister(String name, String id) {
    step("deregister " + id + " at " + name);
    desired(name).remove(id);
    node(name).command(new Command.Deregister(id));
    return this;
  }

  /** Runs a custom step with direct access to the simulation. */
  public Scenario then(String what, Consumer<Simulation> action) {
    step(what);
    action.accept(simulation);
    return this;
  }

  // ---- assertions ----

  /** Starts an assertion about a member's view. */
  public Expectation expect(String name) {
    return new Expectation(this, node(name), Duration.ZERO);
  }

  public Simulation simulation() {
    return simulation;
  }

  /** Returns the steps printed so far. */
  public List<String> steps() {
    return List.copyOf(steps);
  }

  // ---- for expectations ----

  void step(String text) {
    String line = String.format(Locale.ROOT, "%9.3f s  %s", seconds(), text);
    steps.add(line);
    printer.accept(line);
  }

  boolean until(BooleanSupplier condition, Duration bound) {
    return simulation.runUntil(condition, bound);
  }

  AssertionError failed(String what) {
    step("FAILED: " + what);
    return new AssertionError(what + "\n" + String.join("\n", steps));
  }

  static String text(Duration duration) {
    return duration.toMillis() / 1e3 + " s";
  }

  private double seconds() {
    return simulation.now().toNanos() / 1e9;
  }

  private VirtualNode node(String name) {
    return simulation.node(name);
  }

  private Map<String, ServiceInstance> desired(String name) {
    return desired.computeIfAbsent(name, key -> new LinkedHashMap<>());
  }

  private void start(VirtualNode node, Tuning tuning) {
    node.start(simulation.nodes().stream().map(VirtualNode::name).limit(3).toList(), tuning);
    desired(node.name()).values().forEach(instance -> node.command(new Command.Register(instance)));
  }
}
