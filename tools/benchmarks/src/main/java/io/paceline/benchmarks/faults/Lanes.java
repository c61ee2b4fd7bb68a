package io.paceline.benchmarks.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the trials for one kind of agent in parallel. Each worker ("lane") has its own cluster and
 * takes trials from a shared queue. A cluster that does not recover after a trial is replaced.
 */
final class Lanes {
  private static final int SETTLED_MILLIS = 3_000;

  /** The approximate overhead of a trial, on top of the row's own duration. */
  private static final Duration SETTLING = Duration.ofSeconds(8);

  private static final int PHASE_MILLIS = 1_000;

  /** Limits how many clusters start concurrently, because startup is CPU-intensive. */
  private static final Semaphore STARTS = new Semaphore(3);

  record Trial(Row row, int number) {}

  private final AgentKind kind;
  private final Options options;
  private final Results results;
  private final long endNanos;
  private final Queue<Trial> trials = new ConcurrentLinkedQueue<>();

  Lanes(AgentKind kind, Options options, Results results) {
    this.kind = kind;
    this.options = options;
    this.results = results;
    this.endNanos = System.nanoTime() + Duration.ofMinutes(options.minutes).toNanos();
    for (Trial trial : options.plan()) {
      boolean applies = !kind.serf() || trial.row().appliesToSerf();
      if (applies && !results.contains(kind.label(), trial.row().name(), trial.number())) {
        trials.add(trial);
      }
    }
  }

  /** Runs one lane until no trial is left. */
  void run(int lane) {
    AgentCluster cluster = null;
    int clusters = 0;
    try {
      for (Trial trial = next(); trial != null; trial = next()) {
        try {
          if (cluster == null) {
            cluster = newCluster(lane, clusters++);
          }
          cluster = runTrial(trial, cluster);
        } catch (IOException e) {
          System.err.println(kind.label() + " lane " + lane + ", " + trial + ": " + e);
          cluster = discard(cluster);
        }
      }
    } catch (InterruptedException e) {
      // The run was canceled, so let the thread exit.
    } finally {
      discard(cluster);
    }
  }

  /** Returns the next trial that fits in the time budget, or null if there is none. */
  private @Nullable Trial next() {
    Trial trial = trials.poll();
    while (trial != null && !fits(trial.row().length().plus(SETTLING))) {
      trial = trials.poll();
    }
    return trial;
  }

  private boolean fits(Duration length) {
    return System.nanoTime() + length.toNanos() - endNanos <= 0;
  }

  private static @Nullable AgentCluster discard(@Nullable AgentCluster cluster) {
    if (cluster != null) {
      cluster.close();
    }
    return null;
  }

  private AgentCluster newCluster(int lane, int number) throws IOException, InterruptedException {
    STARTS.acquire();
    try {
      String name = kind.label().toLowerCase(Locale.ROOT) + "-" + lane + "-" + number;
      Path logs = Files.createDirectories(options.logs().resolve(name));
      AgentCluster cluster =
          new AgentCluster(kind, options.profile, new Network(options.nodes), options.nodes, logs);
      boolean formed = false;
      try {
        formed = cluster.settle();
      } finally {
        if (!formed) { // also when it is interrupted meanwhile
          cluster.close();
        }
      }
      if (!formed) {
        throw new IOException("no cluster formed; its logs: " + logs);
      }
      return cluster;
    } finally {
      STARTS.release();
    }
  }

  /** Runs one trial and returns the cluster, or null if it did not recover. */
  private @Nullable AgentCluster runTrial(Trial trial, AgentCluster cluster)
      throws IOException, InterruptedException {
    // Seed by row and trial number, so that Paceline and Serf get the same victims.
    RandomGenerator random =
        new SplittableRandom(options.seed + 31L * trial.row().name().hashCode() + trial.number());
    // Add a random delay so that the fault is not synchronized with the probe cycle.
    TimeUnit.MILLISECONDS.sleep(SETTLED_MILLIS + random.nextInt(PHASE_MILLIS));
    Outcome outcome = trial.row().run(cluster, random);
    record(trial, outcome);
    boolean healed = cluster.settle();
    if (!healed) {
      System.err.println(kind.label() + " did not recover after " + trial.row().name());
    }
    return healed ? cluster : discard(cluster);
  }

  private void record(Trial trial, Outcome outcome) throws IOException {
    results.add(new Results.Entry(kind.label(), trial.row().name(), trial.number(), outcome));
    if (!outcome.asExpected()) {
      System.err.println(
          kind.label()
              + " "
              + trial.row().name()
              + " "
              + trial.number()
              + ": wrongly failed "
              + outcome.wrongDeaths()
              + " "
              + outcome.note());
    }
  }
}
