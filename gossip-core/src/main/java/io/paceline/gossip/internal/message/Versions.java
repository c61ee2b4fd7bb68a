package io.paceline.gossip.internal.message;

/**
 * The protocol versions that a member announces: the minimum, maximum and current version of both
 * memberlist and its delegate (Serf).
 */
public record Versions(
    int protocolMin,
    int protocolMax,
    int protocolCurrent,
    int delegateMin,
    int delegateMax,
    int delegateCurrent) {
  /** The placeholder for a member that announces no versions. All peers reject it. */
  public static final Versions UNKNOWN = new Versions(0, 0, 0, 0, 0, 0);

  /**
   * The versions that Paceline announces. Like a Serf agent, it supports every memberlist version
   * and uses Serf protocol 5.
   */
  public static final Versions SERF = new Versions(1, 5, 2, 2, 5, 5);

  /** The minimum {@code protocolMax} that indicates support for TCP pings. */
  public static final int TCP_PING = 3;

  /** The minimum {@code protocolMax} that indicates support for nacks. */
  public static final int NACK = 4;

  /** The minimum {@code protocolMax} that indicates support for packet checksums. */
  public static final int CRC = 5;
}
