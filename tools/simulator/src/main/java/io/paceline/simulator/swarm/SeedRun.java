package io.paceline.simulator.swarm;

/** One seed of a swarm. */
public interface SeedRun {
  /** What is drawn for this seed, without running it. */
  String plan();

  /** Runs the seed. An invariant violation is reported, not thrown. */
  SwarmReport run();
}
