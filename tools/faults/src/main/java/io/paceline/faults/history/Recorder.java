package io.paceline.faults.history;

import io.paceline.faults.history.Fact.Outage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The clock of a run, and its history so far. Thread-safe. */
public final class Recorder {
  /** An outage that is recorded when it ends. */
  public interface OpenOutage {
    void end();
  }

  private final long startNanos = System.nanoTime();
  private final List<Fact> facts = new ArrayList<>(); // guarded by this

  public long nowMillis() {
    return (System.nanoTime() - startNanos) / 1_000_000;
  }

  public synchronized void add(Fact fact) {
    facts.add(fact);
  }

  public OpenOutage begin(String host, Outage.Kind kind) {
    long fromMillis = nowMillis();
    return () -> add(new Outage(fromMillis, nowMillis(), host, kind));
  }

  /** The facts in the order of their times. */
  public synchronized List<Fact> history() {
    facts.sort(Comparator.comparingLong(Fact::atMillis));
    return List.copyOf(facts);
  }
}
