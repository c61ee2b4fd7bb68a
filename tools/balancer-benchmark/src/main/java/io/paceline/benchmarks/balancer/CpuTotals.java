package io.paceline.benchmarks.balancer;

import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Per-iteration JMH counters: the CPU time used by the baseline and by the measured variant, and
 * the number of requests each handled.
 */
@State(Scope.Thread)
@AuxCounters(AuxCounters.Type.EVENTS)
public class CpuTotals {
  public long referenceNanos;
  public long measuredNanos;
  public long requests;

  @Setup(Level.Iteration)
  public void reset() {
    referenceNanos = 0;
    measuredNanos = 0;
    requests = 0;
  }
}
