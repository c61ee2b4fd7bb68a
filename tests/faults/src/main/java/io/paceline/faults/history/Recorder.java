package io.paceline.faults.history;

import io.paceline.faults.history.Fact.Outage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;

/** Records a run's history and provides its clock. Thread-safe. */
public final class Recorder {
  /** A handle for ending an ongoing outage. */
  public interface OpenOutage {
    void end();
  }

  private record Begun(long atMillis, String host, Outage.Kind kind) {
    Outage until(long untilMillis) {
      return new Outage(atMillis, untilMillis, host, kind);
    }
  }

  private final LongSupplier clockMillis;
  private final long startMillis;
  private final List<Begun> open = new ArrayList<>(); // guarded by this
  private final List<Fact> facts = new ArrayList<>(); // guarded by this

  /** Creates a recorder that uses the system's monotonic clock. */
  public Recorder() {
    this(() -> System.nanoTime() / 1_000_000);
  }

  /** Creates a recorder that uses the given monotonic clock, such as a simulated one. */
  public Recorder(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    this.startMillis = clockMillis.getAsLong();
  }

  public long nowMillis() {
    return clockMillis.getAsLong() - startMillis;
  }

  public synchronized void add(Fact fact) {
    facts.add(fact);
  }

  /** Replaces a provisional fact with its final version. */
  public synchronized void replace(Fact former, Fact fact) {
    facts.remove(former);
    facts.add(fact);
  }

  public synchronized OpenOutage begin(String host, Outage.Kind kind) {
    Begun begun = new Begun(nowMillis(), host, kind);
    open.add(begun);
    return () -> end(begun);
  }

  private synchronized void end(Begun begun) {
    open.remove(begun);
    facts.add(begun.until(nowMillis()));
  }

  /**
   * Returns the facts in chronological order. Ongoing outages are reported as ending at the current
   * time.
   */
  public synchronized List<Fact> history() {
    List<Fact> history = new ArrayList<>(facts);
    open.forEach(begun -> history.add(begun.until(nowMillis())));
    history.sort(Comparator.comparingLong(Fact::atMillis));
    return history;
  }
}
