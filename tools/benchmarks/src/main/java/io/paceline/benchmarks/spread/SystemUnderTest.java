package io.paceline.benchmarks.spread;

/** A cluster that makes a change or kills a member on request, and reports when members see it. */
interface SystemUnderTest {
  /** Starts the members and waits until they have all discovered each other. */
  void start(int members) throws Exception;

  /** Makes a numbered change at the origin member and records when the other members see it. */
  void change(int number, int origin, ArrivalTimes seen) throws Exception;

  /** Starts one more member in a separate process and waits until all peers have discovered it. */
  Process startVictim(int number) throws Exception;

  /** Starts recording when each member removes the victim from its view. */
  void watchForRemoval(int number, ArrivalTimes removed);
}
