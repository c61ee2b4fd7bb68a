package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message.Ack;
import org.jspecify.annotations.Nullable;

/**
 * The result of pinging a member by name.
 *
 * @param ack the ack, or null if none arrived in time
 * @param refused whether the connection was refused, meaning that no member is running at that
 *     address
 */
public record PingResult(@Nullable Ack ack, boolean refused) {
  public boolean acked() {
    return ack != null;
  }
}
