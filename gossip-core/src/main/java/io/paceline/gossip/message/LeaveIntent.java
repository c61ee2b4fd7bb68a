package io.paceline.gossip.message;

/**
 * Announces that a member is about to leave, or that an operator forced a failed one to leave.
 *
 * @param lTime member clock
 * @param node the leaving member
 * @param prune whether peers should forget it altogether
 */
public record LeaveIntent(long lTime, String node, boolean prune) implements SerfMessage {
  @Override
  public SerfMessageType type() {
    return SerfMessageType.LEAVE_INTENT;
  }
}
