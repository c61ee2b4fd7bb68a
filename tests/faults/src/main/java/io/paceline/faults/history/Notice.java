package io.paceline.faults.history;

/**
 * How long the owner of an instance may take to notice that the instance is dead.
 *
 * @param needsProbe whether the owner must run a check to notice. If so, the time starts over when
 *     the owner restarts, whereas a TTL keeps running while the process is down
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
