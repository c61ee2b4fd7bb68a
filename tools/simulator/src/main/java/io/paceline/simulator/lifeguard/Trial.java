package io.paceline.simulator.lifeguard;

import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.simulator.Anomaly;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.NetworkOptions;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.Traffic;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One simulation of the paper's Interval or Threshold experiment. Used once, by one thread. */
final class Trial implements Checker {
  private static final Duration QUIET = Duration.ofSeconds(15);
  private static final Duration LENGTH = Duration.ofMinutes(2);
  private static final NetworkOptions LOOPBACK =
      NetworkOptions.calm().withDelay(Duration.ofNanos(50_000), Duration.ofNanos(50_000));

  /**
   * The result of the Interval experiment.
   *
   * @param falsePositives failure events about healthy members, at any member (the paper's FP)
   * @param atHealthy the false positives reported by healthy members (FP-)
   * @param messages the messages sent per member per second
   * @param bytes the bytes sent per member per second
   */
  record Counts(int falsePositives, int atHealthy, double messages, double bytes) {}

  /**
   * The detection times for one slow member in the Threshold experiment, in seconds. They are
   * capped at the duration of the anomaly.
   *
   * @param first the time until a healthy member declares the slow member dead
   * @param full the time until all healthy members have declared it dead
   */
  record Detection(double first, double full) {}

  private final Anomaly anomaly;
  private final Grid.Cell cell;
  private final Simulation simulation;
  private final List<VirtualNode> slow;

  /** For each slow member, when each healthy one first reported it as failed. */
  private final Map<String, Map<String, Duration>> reports = new LinkedHashMap<>();

  private int falsePositives;
  private int atHealthy;

  Trial(SwimConfig swim, Anomaly anomaly, Grid.Cell cell) {
    this.anomaly = anomaly;
    this.cell = cell;
    SimulationOptions options =
        SimulationOptions.lan()
            .withSwim(swim)
            .withNetwork(LOOPBACK)
            .withChecks(SimulationOptions.Checks.NONE);
    simulation = ConvergedStart.cluster(cell.seed(), options, cell.members());
    // Any subset will do, because each engine shuffles its peers.
    slow = simulation.nodes().subList(0, cell.concurrent());
    slow.forEach(node -> reports.put(node.name(), new LinkedHashMap<>()));
    simulation.watch(this);
    simulation.run(QUIET);
  }

  /**
   * Runs the Interval experiment, repeating the anomaly until at least two minutes have elapsed.
   */
  Counts interval() {
    Traffic traffic = Traffic.of(simulation);
    runAnomaly();
    while (simulation.now().compareTo(LENGTH) < 0) {
      simulation.run(cell.interval());
      runAnomaly();
    }
    double memberSeconds = cell.members() * seconds(simulation.now().minus(QUIET));
    long messages = traffic.packets() + traffic.streamMessages();
    return new Counts(
        falsePositives, atHealthy, messages / memberSeconds, traffic.bytes() / memberSeconds);
  }

  /** Runs the Threshold experiment, which consists of a single anomaly. */
  List<Detection> threshold() {
    slow.forEach(anomaly::begin);
    simulation.runUntil(() -> reports.values().stream().allMatch(this::isFull), cell.duration());
    return reports.values().stream().map(this::detection).toList();
  }

  @Override
  public void onMembership(VirtualNode observer, SerfMemberEvent event) {
    if (!(event instanceof SerfMemberEvent.Failed)) {
      return;
    }
    boolean healthyObserver = !reports.containsKey(observer.name());
    Map<String, Duration> ofSlowMember = reports.get(event.member().name());
    if (ofSlowMember == null) {
      falsePositives++;
      atHealthy += healthyObserver ? 1 : 0;
    } else if (healthyObserver) {
      ofSlowMember.putIfAbsent(observer.name(), simulation.now().minus(QUIET));
    }
  }

  private void runAnomaly() {
    slow.forEach(anomaly::begin);
    simulation.run(cell.duration());
    slow.forEach(anomaly::end);
  }

  private boolean isFull(Map<String, Duration> byObserver) {
    return byObserver.size() == cell.members() - cell.concurrent();
  }

  private Detection detection(Map<String, Duration> byObserver) {
    List<Duration> times = List.copyOf(byObserver.values());
    return new Detection(
        seconds(times.isEmpty() ? cell.duration() : times.get(0)),
        seconds(isFull(byObserver) ? times.get(times.size() - 1) : cell.duration()));
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }
}
