package io.paceline.benchmarks.spread;

/** A cluster that makes a change or kills a member on request, and reports when members see it. */
interface SystemUnderTest {
  /** Starts so many members; returns when each knows all. */
  void start(int members) throws Exception;

  /** A member changes something that carries this number; the sightings begin with that. */
  void change(int number, int origin, ArrivalTimes seen) throws Exception;

  /** Starts one more member, as a process of its own; returns when all others know it. */
  Process startVictim(int number) throws Exception;

  /** Who does not see that victim any more from now on reports it. */
  void watchForRemoval(int number, ArrivalTimes removed);
}
