package io.paceline.gossip.message;

/**
 * Announces that a member has joined; it overrides older leave intents.
 *
 * @param lTime member clock
 * @param node the joining member
 */
public record JoinIntent(long lTime, String node) implements SerfMessage {
  @Override
  public SerfMessageType type() {
    return SerfMessageType.JOIN_INTENT;
  }
}
