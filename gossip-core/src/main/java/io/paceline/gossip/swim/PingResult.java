package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message.Ack;
import org.jspecify.annotations.Nullable;

/**
 * The result of a ping that was addressed to a name.
 *
 * @param ack the ack, or null if none arrived in time
 * @param refused whether the host refused the connection, which means that no member is running
 *     there
 */
public record PingResult(@Nullable Ack ack, boolean refused) {
  public boolean acked() {
    return ack != null;
  }
}
