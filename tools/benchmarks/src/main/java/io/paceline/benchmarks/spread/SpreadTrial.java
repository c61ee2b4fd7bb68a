package io.paceline.benchmarks.spread;

import java.util.concurrent.TimeUnit;

/**
 * Makes a series of changes in one system, then kills members, and prints the propagation time of
 * each event (see {@link ArrivalTimes#line}).
 */
final class SpreadTrial {
  private static final long SETTLE_SECONDS = 15;
  private static final long PAUSE_MILLIS = 700;

  private SpreadTrial() {}

  /**
   * Runs the trial and exits the process.
   *
   * @param args MEMBERS CHANGES KILLS; the victim is one of the members
   */
  static void run(SystemUnderTest system, String... args) throws Exception {
    int members = Integer.parseInt(args[0]) - 1;
    system.start(members);
    TimeUnit.SECONDS.sleep(SETTLE_SECONDS); // the join broadcasts are still spreading
    for (int i = 0; i < Integer.parseInt(args[1]); i++) {
      ArrivalTimes seen = new ArrivalTimes(members);
      system.change(i, i % members, seen);
      seen.await();
      System.out.println(seen.line("change", i % members));
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS + 37L * i % 200); // avoid syncing with timers
    }
    for (int i = 0; i < Integer.parseInt(args[2]); i++) {
      Process victim = system.startVictim(i);
      TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
      ArrivalTimes removed = new ArrivalTimes(members);
      system.watchForRemoval(i, removed);
      removed.begin();
      victim.destroyForcibly(); // SIGKILL
      removed.await();
      System.out.println(removed.line("gone", -1));
    }
    System.exit(0);
  }
}
