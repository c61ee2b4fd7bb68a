package io.paceline.benchmarks.faults;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The outcome of one trial.
 *
 * @param asExpected whether the trial had the expected result
 * @param wrongDeaths how many times a live member was declared dead
 * @param measurements the measured durations, keyed by name
 * @param note a description of anything unusual, or an empty string
 */
record Outcome(
    boolean asExpected, int wrongDeaths, Map<String, List<Duration>> measurements, String note) {
  Outcome {
    measurements = Collections.unmodifiableMap(new LinkedHashMap<>(measurements));
  }

  /**
   * Creates an outcome with no measurements. The trial passes if no member was wrongly declared
   * dead.
   */
  static Outcome deaths(int wrongDeaths) {
    return new Outcome(wrongDeaths == 0, wrongDeaths, Map.of(), "");
  }
}
