package io.paceline.simulator.swarm;

/** A randomized simulation run, determined by one seed. */
public interface SeedRun {
  /** Describes the settings and faults for this seed without running it. */
  String plan();

  /** Runs the simulation. Invariant violations are returned in the report rather than thrown. */
  SwarmReport run();
}
