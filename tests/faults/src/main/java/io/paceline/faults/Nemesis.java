package io.paceline.faults;

import io.paceline.faults.Plan.Round;
import io.paceline.faults.Plan.Strike;
import io.paceline.faults.check.Timeline;
import io.paceline.faults.history.Fact.Injected;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.testbed.Background;
import io.paceline.faults.testbed.Testbed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/**
 * Injects the faults in a {@link Plan}. Each fault runs on its own thread, so the faults in a round
 * can end in any order, and one can wait for another's target to recover without deadlocking.
 *
 * @param run the current run; canceling it ends all waits early
 */
record Nemesis(Testbed testbed, Recorder recorder, Coverage coverage, Background run) {
  /** Injects a round's faults and blocks until all of them have ended. */
  void play(Round round) {
    if (run.sleep(round.rest())) {
      CompletableFuture.allOf(
              round.strikes().stream().map(this::start).toArray(CompletableFuture<?>[]::new))
          .join();
    }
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
