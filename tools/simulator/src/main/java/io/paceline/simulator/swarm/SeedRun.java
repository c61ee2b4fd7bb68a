package io.paceline.simulator.swarm;

/** A randomized simulation run, determined by one seed. */
public interface SeedRun {
  /** Describes the settings and faults for this seed without running it. */
  String plan();

  /** Runs the seed. An invariant violation is reported, not thrown. */
  SwarmReport run();
}
