package io.paceline.faults;

import io.paceline.faults.Plan.Round;
import io.paceline.faults.Plan.Strike;
import io.paceline.faults.check.Bounds;
import io.paceline.faults.check.GroundTruth;
import io.paceline.faults.check.Timeline;
import io.paceline.faults.check.WorkSubsides;
import io.paceline.faults.history.Fact.Injected;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.testbed.Background;
import io.paceline.faults.testbed.Testbed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Injects the faults in a {@link Plan}. Each fault runs on its own thread, so the faults in a round
 * can end in any order, and one can wait for another's target to recover without deadlocking.
 *
 * @param run the current run; canceling it ends all waits early
 */
record Nemesis(Testbed testbed, Recorder recorder, Coverage coverage, Background run) {
  private static final Duration POLL = Duration.ofSeconds(5);

  /** Limits a rest, because on an overloaded machine the members' minute keeps starting again. */
  private static final int MAX_POLLS = 12;

  /** Injects a round's faults and blocks until all of them have ended. */
  void play(Round round) {
    if (rest(round)) {
      CompletableFuture.allOf(
              round.strikes().stream().map(this::start).toArray(CompletableFuture<?>[]::new))
          .join();
      recorder.add(new Phase(recorder.nowMillis(), Phase.Kind.RESTING));
    }
  }

  /**
   * Waits before a round, and returns false if the run ends first. A long rest lasts until the
   * checker can tell whether the members' work subsides.
   */
  private boolean rest(Round round) {
    boolean isLong = round.rest().toMillis() >= Bounds.RECOVERY_MILLIS;
    boolean isRunning = run.sleep(round.rest());
    for (int i = 0; isLong && isRunning && i < MAX_POLLS && isWorkUndecided(); i++) {
      isRunning = run.sleep(POLL);
    }
    return isRunning;
  }

  private boolean isWorkUndecided() {
    return WorkSubsides.isUndecided(new GroundTruth(recorder.history()));
  }

  private CompletableFuture<Void> start(Strike strike) {
    return CompletableFuture.runAsync(
        () -> inject(strike), task -> new Thread(task, strike.fault().toString()).start());
  }

  private void inject(Strike strike) {
    if (!run.sleep(strike.delay())) {
      return;
    }
    Scene scene = new Scene(testbed, strike, run);
    Injected injected = new Injected(recorder.nowMillis(), strike.fault().toString(), scene.name());
    recorder.add(injected);
    System.out.println(Timeline.line(injected));
    coverage.begin(strike);
    try {
      strike.fault().script.run(scene);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      coverage.end(strike);
    }
  }
}
