package io.paceline.benchmarks.faults;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The outcome of one trial.
 *
 * @param asExpected whether the row's expectation was met
 * @param wrongDeaths the number of false failures
 * @param measurements what was measured, by name
 * @param note anything unusual, or empty
 */
record Outcome(
    boolean asExpected, int wrongDeaths, Map<String, List<Duration>> measurements, String note) {
  Outcome {
    measurements = Collections.unmodifiableMap(new LinkedHashMap<>(measurements));
  }

  /** Creates the outcome of a trial that only counts false failures and expects none. */
  static Outcome deaths(int wrongDeaths) {
    return new Outcome(wrongDeaths == 0, wrongDeaths, Map.of(), "");
  }
}
