package io.paceline.simulator.swarm;

import io.paceline.gossip.internal.engine.Command;
import io.paceline.simulator.NetworkOptions;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Injects faults at random times until stopped, then repairs them. At most one partition is active
 * at a time, and nodes that go down may be restarted. Not thread-safe.
 */
final class FaultInjector {
  private static final int MIN_NODES_UP = 2;

  private final Simulation simulation;
  private final SwarmPlan plan;
  private final SeededRandom random;
  private final Consumer<VirtualNode> restart;
  private final NetworkOptions usual;
  private boolean stopped;

  /**
   * @param restart restarts a node and re-registers its services
   */
  FaultInjector(
      Simulation simulation, SwarmPlan plan, SeededRandom random, Consumer<VirtualNode> restart) {
    this.simulation = simulation;
    this.plan = plan;
    this.random = random;
    this.restart = restart;
    this.usual = plan.options().network();
  }

  void start() {
    if (!plan.faults().isEmpty()) {
      scheduleNext();
    }
  }

  private void scheduleNext() {
    later(
        plan.faultEvery(),
        () -> {
          if (up().size() > MIN_NODES_UP) {
            inject(plan.faults().get(random.nextInt(plan.faults().size())));
          }
          scheduleNext();
        });
  }

  /** Stops injecting faults and repairs them. Some stopped nodes are left down. */
  void stopAndRepair() {
    stopped = true;
    simulation.heal();
    simulation.network(NetworkOptions.calm());
    for (VirtualNode node : simulation.nodes()) {
      node.resume();
      node.lag(0);
      node.rejectStreams(false);
      if (!node.isUp() && random.nextBoolean()) {
        restart.accept(node);
      }
    }
    keepSeedUp();
  }

  /**
   * Restarts the first seed node if it is down. This can happen even after the repair, if the node
   * was in the middle of leaving.
   */
  void keepSeedUp() {
    VirtualNode seed = simulation.nodes().get(0);
    if (!seed.isUp()) {
      restart.accept(seed);
    }
  }

  private void inject(Fault fault) {
    switch (fault) {
      case CRASH -> crash(true);
      case POWER_LOSS -> crash(false);
      case PAUSE -> pause();
      case LAG -> lag();
      case HALVES -> halves();
      case ISOLATION -> isolate();
      case BRIDGE -> bridge();
      case ONE_WAY -> oneWay();
      case CLOG -> clog();
      case LOSS_BURST -> lossBurst();
      case LEAVE -> leave();
      case RESET -> reset();
      case NAT_TIMEOUT -> random.pick(up()).forgetWatches();
    }
  }

  private void crash(boolean systemAnswers) {
    VirtualNode node = random.pick(up());
    node.crash(systemAnswers);
    maybeRestart(node);
  }

  private void leave() {
    List<VirtualNode> running = nodes(node -> node.isUp() && !node.isPaused());
    if (running.size() > MIN_NODES_UP) {
      VirtualNode node = random.pick(running);
      node.command(new Command.Leave());
      maybeRestart(node);
    }
  }

  private void maybeRestart(VirtualNode node) {
    if (random.nextInt(4) != 0) {
      later(
          Duration.ofSeconds(12),
          () -> {
            if (!node.isUp()) {
              restart.accept(node);
            }
          });
    }
  }

  private void reset() {
    VirtualNode node = random.pick(up());
    node.resetWatches();
    if (random.nextBoolean()) {
      node.rejectStreams(true);
      later(Duration.ofSeconds(3), () -> node.rejectStreams(false));
    }
  }

  private void pause() {
    VirtualNode node = random.pick(up());
    node.pause();
    later(Duration.ofSeconds(3), node::resume);
  }

  private void lag() {
    VirtualNode node = random.pick(up());
    node.lag(random.nextLong(1_000_000, 800_000_000));
    later(Duration.ofSeconds(5), () -> node.lag(0));
  }

  private void halves() {
    List<VirtualNode> mixed = shuffled();
    int cut = random.nextInt(1, mixed.size());
    partition(
        () -> simulation.split(List.of(mixed.subList(0, cut), mixed.subList(cut, mixed.size()))));
  }

  private void isolate() {
    List<VirtualNode> mixed = shuffled();
    partition(() -> simulation.split(List.of(mixed.subList(0, 1), mixed.subList(1, mixed.size()))));
  }

  private void bridge() {
    List<VirtualNode> mixed = shuffled();
    // The first node is the bridge and can reach both halves.
    List<VirtualNode> apart = mixed.subList(1, mixed.size());
    int middle = apart.size() / 2;
    partition(
        () ->
            simulation.split(
                List.of(apart.subList(0, middle), apart.subList(middle, apart.size()))));
  }

  private void oneWay() {
    VirtualNode node = random.pick(simulation.nodes());
    boolean mute = random.nextBoolean();
    partition(
        () -> {
          for (VirtualNode other : simulation.nodes()) {
            if (other != node) {
              simulation.block(mute ? node : other, mute ? other : node);
            }
          }
        });
  }

  private void partition(Runnable cut) {
    simulation.heal();
    cut.run();
    later(Duration.ofSeconds(10), simulation::heal);
  }

  private void clog() {
    int links = random.nextInt(1, 2 * simulation.nodes().size());
    for (int i = 0; i < links; i++) {
      simulation.clog(
          random.pick(simulation.nodes()),
          random.pick(simulation.nodes()),
          Duration.ofMillis(random.nextLong(50, 5_000)));
    }
  }

  private void lossBurst() {
    simulation.network(usual.withLoss(0.1 + random.nextDouble() * 0.6));
    later(Duration.ofSeconds(4), () -> simulation.network(usual));
  }

  private List<VirtualNode> up() {
    return nodes(VirtualNode::isUp);
  }

  private List<VirtualNode> nodes(Predicate<VirtualNode> filter) {
    return simulation.nodes().stream().filter(filter).toList();
  }

  private List<VirtualNode> shuffled() {
    List<VirtualNode> left = new ArrayList<>(simulation.nodes());
    List<VirtualNode> mixed = new ArrayList<>(left.size());
    while (!left.isEmpty()) {
      mixed.add(left.remove(random.nextInt(left.size())));
    }
    return mixed;
  }

  /** Runs an action after a random delay with the given mean, unless injection has stopped. */
  private void later(Duration mean, Runnable action) {
    long nanos = 1 + (long) (random.nextDouble() * 2 * mean.toNanos());
    simulation.schedule(
        Duration.ofNanos(nanos),
        () -> {
          if (!stopped) {
            action.run();
          }
        });
  }

  /** The faults that a swarm can inject. */
  enum Fault {
    /** A process dies. Its host closes its connections and refuses new ones. */
    CRASH,
    /** A host loses power and stops responding. */
    POWER_LOSS,
    /** A process is paused temporarily. */
    PAUSE,
    /** A process temporarily lags. */
    LAG,
    /** The network is partitioned into two halves. */
    HALVES,
    /** One node is isolated from all others. */
    ISOLATION,
    /** The network splits into two halves, with one node that can reach both. */
    BRIDGE,
    /** One node can receive but not send, or the reverse. */
    ONE_WAY,
    /** Some links buffer packets and then deliver them in a burst. */
    CLOG,
    /** The whole network temporarily suffers heavy packet loss. */
    LOSS_BURST,
    /** A node leaves gracefully. */
    LEAVE,
    /**
     * A node's watch connections are reset, and a firewall may then refuse new connections to it.
     */
    RESET,
    /** A NAT silently drops a node's watch connections. */
    NAT_TIMEOUT
  }
}
