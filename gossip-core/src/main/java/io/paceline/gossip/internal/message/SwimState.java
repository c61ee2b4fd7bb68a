package io.paceline.gossip.internal.message;

/** A member's SWIM state. The numeric codes are the same as in memberlist. */
public enum SwimState {
  /** The member is believed to be healthy. */
  ALIVE,
  /**
   * The member is suspected of having failed. It is declared dead unless it refutes the suspicion
   * in time.
   */
  SUSPECT,
  /** The member was declared dead. */
  DEAD,
  /** The member has left gracefully. */
  LEFT;

  /** Returns the code that represents this state on the wire. */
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
