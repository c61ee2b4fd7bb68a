package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.validation.DisplayText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The timings that one member uses instead of its profile's (rule M23). A member announces them in
 * its tags, so they may differ within a cluster. They affect only probes and suspicions. Every
 * other wait for a reply depends on the network, and therefore keeps the profile's value.
 *
 * @param probeInterval how often the member probes a peer
 * @param suspicionTimeout the minimum time that peers give the member to refute a suspicion, in a
 *     cluster of up to ten members
 */
public record Tuning(Optional<Duration> probeInterval, Optional<Duration> suspicionTimeout) {
  /** Keeps the profile's timings. */
  public static final Tuning NONE = new Tuning(Optional.empty(), Optional.empty());

  /**
   * Even a healthy container can be throttled for one period of its CPU quota, which is this long.
   * With a shorter interval, it would fail probes.
   */
  public static final Duration MIN_PROBE_INTERVAL = Duration.ofMillis(100);

  /**
   * An engine that gets no input for 10 s concludes that its process was paused (rule F2). Probe
   * ticks must come well within that time, or an idle member would reach the same conclusion.
   */
  public static final Duration MAX_PROBE_INTERVAL = Duration.ofSeconds(5);

  /** Five rounds of gossip on a LAN, so that a refutation survives some packet loss (rule M4). */
  public static final Duration MIN_SUSPICION_TIMEOUT = Duration.ofSeconds(1);

  /** Limits how long a mistaken setting can keep a lost host in the catalog. */
  public static final Duration MAX_SUSPICION_TIMEOUT = Duration.ofMinutes(5);

  private static final String PROBE_INTERVAL_TAG = "pl_probe";
  private static final String SUSPICION_TIMEOUT_TAG = "pl_suspicion";
  private static final Pattern MILLIS = Pattern.compile("[0-9]{1,9}");

  /**
   * Validates the timings.
   *
   * @throws IllegalArgumentException if one is outside its limits
   */
  public Tuning {
    probeInterval.ifPresent(
        time -> requireWithin("probe interval", time, MIN_PROBE_INTERVAL, MAX_PROBE_INTERVAL));
    suspicionTimeout.ifPresent(
        time ->
            requireWithin("suspicion timeout", time, MIN_SUSPICION_TIMEOUT, MAX_SUSPICION_TIMEOUT));
  }

  /** Reads a member's tags, ignoring values that are malformed or outside the limits. */
  public static Tuning fromTags(Map<String, String> tags) {
    return new Tuning(
        read(tags, PROBE_INTERVAL_TAG, MIN_PROBE_INTERVAL, MAX_PROBE_INTERVAL),
        read(tags, SUSPICION_TIMEOUT_TAG, MIN_SUSPICION_TIMEOUT, MAX_SUSPICION_TIMEOUT));
  }

  /** Returns the given tags together with those that announce these timings. */
  public Map<String, String> addedTo(Map<String, String> tags) {
    Map<String, String> all = new LinkedHashMap<>(tags);
    all.remove(PROBE_INTERVAL_TAG);
    all.remove(SUSPICION_TIMEOUT_TAG);
    probeInterval.ifPresent(time -> all.put(PROBE_INTERVAL_TAG, Long.toString(time.toMillis())));
    suspicionTimeout.ifPresent(
        time -> all.put(SUSPICION_TIMEOUT_TAG, Long.toString(time.toMillis())));
    return all;
  }

  public Tuning withProbeInterval(Duration value) {
    return new Tuning(Optional.of(value), suspicionTimeout);
  }

  public Tuning withSuspicionTimeout(Duration value) {
    return new Tuning(probeInterval, Optional.of(value));
  }

  /** Returns the member's probe interval. */
  public long probeIntervalNanos(SwimConfig profile) {
    return probeInterval.orElse(profile.probe().interval()).toNanos();
  }

  /**
   * Returns the member's probe timeout, which is the profile's, scaled by the same factor as the
   * probe interval.
   */
  long probeTimeoutNanos(SwimConfig profile) {
    double factor = (double) probeIntervalNanos(profile) / profile.probe().interval().toNanos();
    return Math.round(profile.probe().timeout().toNanos() * factor);
  }

  /** Returns the member's minimum suspicion timeout in a cluster of {@code n} members. */
  public long minSuspicionNanos(SwimConfig profile, int n) {
    Duration byDefault = profile.probe().interval().multipliedBy(profile.suspicion().multiplier());
    return SwimMath.minSuspicionNanos(suspicionTimeout.orElse(byDefault).toNanos(), n);
  }

  private static Optional<Duration> read(
      Map<String, String> tags, String name, Duration min, Duration max) {
    return Optional.ofNullable(tags.get(name))
        .filter(text -> MILLIS.matcher(text).matches())
        .map(text -> Duration.ofMillis(Long.parseLong(text)))
        .filter(time -> isWithin(time, min, max));
  }

  private static void requireWithin(String what, Duration time, Duration min, Duration max) {
    if (!isWithin(time, min, max)) {
      throw new IllegalArgumentException(
          "%s (%s) must be %s to %s"
              .formatted(what, DisplayText.of(time), DisplayText.of(min), DisplayText.of(max)));
    }
  }

  private static boolean isWithin(Duration time, Duration min, Duration max) {
    return time.compareTo(min) >= 0 && time.compareTo(max) <= 0;
  }
}
