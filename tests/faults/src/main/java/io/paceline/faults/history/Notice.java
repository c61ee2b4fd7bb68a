package io.paceline.faults.history;

/**
 * How long an instance's owner may take to detect that the instance is dead.
 *
 * @param needsProbe whether detection requires running a check. If so, the countdown restarts when
 *     the owner restarts, unlike a TTL, which keeps running while the owner is down
 */
public record Notice(long millis, boolean needsProbe) {
  public static final Notice AT_ONCE = after(0);

  public static Notice after(long millis) {
    return new Notice(millis, false);
  }

  public static Notice byProbe(long millis) {
    return new Notice(millis, true);
  }
}
