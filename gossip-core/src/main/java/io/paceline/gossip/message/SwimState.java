package io.paceline.gossip.message;

/** The state of a member in SWIM, with memberlist's numbers. */
public enum SwimState {
  /** The member is believed to be healthy. */
  ALIVE,
  /** Suspected; declared dead unless it refutes before the suspicion times out. */
  SUSPECT,
  /** Declared failed. */
  DEAD,
  /** Left gracefully. */
  LEFT;

  /** Returns the number on the wire. */
  public int code() {
    return ordinal();
  }

  /** Returns whether the member is alive or suspect. */
  public boolean isUp() {
    return this == ALIVE || this == SUSPECT;
  }

  /** Returns whether the member is dead or has left. */
  public boolean isDown() {
    return !isUp();
  }
}
