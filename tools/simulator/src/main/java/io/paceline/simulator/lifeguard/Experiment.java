package io.paceline.simulator.lifeguard;

import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.simulator.Anomaly;
import io.paceline.simulator.mutation.Mechanism;
import io.paceline.simulator.mutation.MutantLoader;
import io.paceline.simulator.report.Samples;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * Runs one round of a parameter grid per seed. Trials run lazily on all processors, and the results
 * do not depend on the processor count. Not thread-safe.
 */
final class Experiment {
  private record Key(Arm arm, Anomaly anomaly) {}

  private record Interval(SwimConfig swim, Anomaly anomaly, Grid.Cell cell)
      implements Supplier<Trial.Counts> {
    @Override
    public Trial.Counts get() {
      return new Trial(swim, anomaly, cell).interval();
    }
  }

  private record Threshold(SwimConfig swim, Grid.Cell cell)
      implements Supplier<List<Trial.Detection>> {
    @Override
    public List<Trial.Detection> get() {
      return new Trial(swim, Anomaly.BLOCKED, cell).threshold();
    }
  }

  private final Grid grid;
  private final long firstSeed;
  private final long lastSeed;
  private final Map<Set<Mechanism>, MutantLoader> engines = new HashMap<>();
  private final Map<Key, List<Trial.Counts>> counts = new HashMap<>();
  private final Map<Arm, List<List<Trial.Detection>>> detections = new HashMap<>();

  Experiment(Grid grid, long firstSeed, long lastSeed) {
    this.grid = grid;
    this.firstSeed = firstSeed;
    this.lastSeed = lastSeed;
  }

  /** Returns the Interval experiment's results, ordered by round, anomaly duration and interval. */
  List<Trial.Counts> counts(Arm arm, Anomaly anomaly) {
    return counts.computeIfAbsent(
        new Key(arm, anomaly),
        key -> run(arm, grid::intervalCells, cell -> new Interval(arm.swim(), anomaly, cell)));
  }

  double total(Arm arm, Anomaly anomaly, ToDoubleFunction<Trial.Counts> metric) {
    return counts(arm, anomaly).stream().mapToDouble(metric).sum();
  }

  /** Returns the mean of a metric over all trials that use the paper's anomaly. */
  double mean(Arm arm, ToDoubleFunction<Trial.Counts> metric) {
    return Samples.of(counts(arm, Anomaly.BLOCKED).stream().mapToDouble(metric)).mean();
  }

  /**
   * Returns a metric's values from the Threshold experiment. Only one kind of anomaly is run,
   * because all kinds look the same to healthy members.
   */
  Samples seconds(Arm arm, ToDoubleFunction<Trial.Detection> metric) {
    List<List<Trial.Detection>> trials =
        detections.computeIfAbsent(
            arm, key -> run(arm, grid::thresholdCells, cell -> new Threshold(arm.swim(), cell)));
    return Samples.of(trials.stream().flatMap(List::stream).mapToDouble(metric));
  }

  @Override
  public String toString() {
    return "seeds %s..%s, each with %s runs per arm and anomaly"
        .formatted(firstSeed, lastSeed, grid.intervalCells(firstSeed).size());
  }

  private <T> List<T> run(
      Arm arm, LongFunction<List<Grid.Cell>> round, Function<Grid.Cell, Supplier<T>> trial) {
    List<Grid.Cell> cells =
        LongStream.rangeClosed(firstSeed, lastSeed).mapToObj(round).flatMap(List::stream).toList();
    MutantLoader engine = engines.computeIfAbsent(arm.removed(), MutantLoader::without);
    return cells.parallelStream().map(trial).map(engine::run).toList();
  }
}
