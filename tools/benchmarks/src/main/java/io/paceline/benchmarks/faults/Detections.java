package io.paceline.benchmarks.faults;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.DoubleStream;

/** Records when each survivor of an {@link Outage} first reported each victim as failed. */
final class Detections {
  private record Report(String observer, String subject) {}

  private final int survivors;
  private final Map<String, Long> stoppedNanos = new HashMap<>();
  private final Map<Report, Double> seconds = new HashMap<>();
  private final Set<String> falselyFailed = new HashSet<>();

  Detections(int survivors) {
    this.survivors = survivors;
  }

  void onStopped(String victim, long atNanos) {
    stoppedNanos.put(victim, atNanos);
  }

  /** Records a failure report, ignoring duplicates. */
  void onFailed(String observer, String subject, long atNanos) {
    Long stopped = stoppedNanos.get(subject);
    if (stopped == null || atNanos - stopped < 0) {
      falselyFailed.add(subject);
    } else if (!stoppedNanos.containsKey(observer)) {
      seconds.putIfAbsent(new Report(observer, subject), (atNanos - stopped) / 1e9);
    }
  }

  int missing() {
    return Math.max(0, survivors * stoppedNanos.size() - seconds.size());
  }

  /** Returns the detection time for each survivor and victim, or infinity if never detected. */
  DoubleStream seconds() {
    return DoubleStream.concat(
        seconds.values().stream().mapToDouble(Double::doubleValue),
        DoubleStream.generate(() -> Double.POSITIVE_INFINITY).limit(missing()));
  }

  /** Returns the number of running members that were reported as failed. */
  int falseFailures() {
    return falselyFailed.size();
  }
}
