package io.paceline.gossip.cluster;

import java.util.Locale;

/** The status of a member, as in Serf. */
public enum MemberStatus {
  /** The member is active. It may be suspect; see {@link Member#suspect}. */
  ALIVE,
  /** The member has announced that it is about to leave. */
  LEAVING,
  /** The member has left gracefully. */
  LEFT,
  /** The member has crashed, or the failure detector has declared it dead. */
  FAILED;

  /** Returns whether the member is alive or leaving, in which case its services are visible. */
  public boolean isUp() {
    return this == ALIVE || this == LEAVING;
  }

  /** Returns Serf's name for this status, such as {@code alive}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
