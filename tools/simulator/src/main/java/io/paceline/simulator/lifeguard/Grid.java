package io.paceline.simulator.lifeguard;

import io.paceline.simulator.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An experiment's parameter grid. In each round, every (D, I) pair runs with a single value of C.
 * That value rotates from round to round, so covering the grid takes one round per value of C.
 *
 * @param members the cluster size
 * @param concurrent C: the number of members that suffer an anomaly simultaneously
 * @param durationsMillis D: the anomaly durations, in ascending order
 * @param intervalsMillis I: the intervals between anomalies
 */
record Grid(
    int members,
    List<Integer> concurrent,
    List<Integer> durationsMillis,
    List<Integer> intervalsMillis) {

  /**
   * The paper's grid, ordered so that consecutive rounds mix small and large numbers of slow
   * members.
   */
  static final Grid PAPER =
      new Grid(
          128,
          List.of(1, 16, 32, 12, 28, 8, 24, 4, 20),
          List.of(128, 512, 2048, 8192, 16384, 32768),
          List.of(1, 4, 16, 64, 256, 1024, 4096, 16384));

  /** A smaller grid with only long anomalies, which cause nearly all false positives. */
  static final Grid REDUCED =
      new Grid(128, List.of(8, 16), List.of(16384, 32768), List.of(4, 64, 1024));

  /** The parameters for one simulation, shared by all arms. */
  record Cell(long seed, int members, int concurrent, Duration duration, Duration interval) {}

  /** Returns the cells for one round of the Interval experiment. */
  List<Cell> intervalCells(long seed) {
    SeededRandom seeds = new SeededRandom(seed);
    List<Cell> cells = new ArrayList<>();
    for (int duration : durationsMillis) {
      for (int interval : intervalsMillis) {
        int slow = concurrent.get(Math.floorMod(seed + cells.size(), concurrent.size()));
        cells.add(cell(seeds.nextLong(), slow, duration, interval));
      }
    }
    return cells;
  }

  /**
   * Returns the cells for one round of the Threshold experiment. Only the longest anomaly is
   * needed, because a shorter one would just produce a prefix of the same run.
   */
  List<Cell> thresholdCells(long seed) {
    SeededRandom seeds = new SeededRandom(seed).split();
    int longest = durationsMillis.get(durationsMillis.size() - 1);
    return concurrent.stream().map(slow -> cell(seeds.nextLong(), slow, longest, 0)).toList();
  }

  private Cell cell(long seed, int slow, int durationMillis, int intervalMillis) {
    return new Cell(
        seed, members, slow, Duration.ofMillis(durationMillis), Duration.ofMillis(intervalMillis));
  }
}
