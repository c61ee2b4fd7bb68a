package io.paceline.simulator.lifeguard;

import io.paceline.simulator.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The values that an experiment combines. A round runs each pair of D and I with one C. The next
 * round uses a different C, so covering the grid takes one round per value of C.
 *
 * @param members the size of the cluster
 * @param concurrent C: how many members have anomalies, all at the same times
 * @param durationsMillis D: how long an anomaly lasts, ascending
 * @param intervalsMillis I: the time between two anomalies
 */
record Grid(
    int members,
    List<Integer> concurrent,
    List<Integer> durationsMillis,
    List<Integer> intervalsMillis) {

  /** The paper's grid, ordered so that consecutive rounds mix few and many slow members. */
  static final Grid PAPER =
      new Grid(
          128,
          List.of(1, 16, 32, 12, 28, 8, 24, 4, 20),
          List.of(128, 512, 2048, 8192, 16384, 32768),
          List.of(1, 4, 16, 64, 256, 1024, 4096, 16384));

  /** A smaller grid with only long anomalies, which cause nearly all false positives. */
  static final Grid REDUCED =
      new Grid(128, List.of(8, 16), List.of(16384, 32768), List.of(4, 64, 1024));

  /** The parameters of one simulation. All arms get the same ones. */
  record Cell(long seed, int members, int concurrent, Duration duration, Duration interval) {}

  /** One round of the Interval experiment. */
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
   * Returns a round of the Threshold experiment. Only the longest anomaly is needed, because
   * shorter ones would truncate the same run.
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
