package io.paceline.gossip.internal.swim;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a stream between two peers for as long as it is open.
 *
 * @param outgoing whether this node opened the stream. The engine numbers outgoing streams, and the
 *     driver numbers incoming ones
 * @param number the stream's number, which is unique per direction within the lifetime of an engine
 */
public record StreamId(boolean outgoing, long number) {
  // Written by hand because a record's generated methods are linked on first use, which would delay
  // a new process's join by 20 ms or more.

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StreamId that && outgoing == that.outgoing && number == that.number;
  }

  @Override
  public int hashCode() {
    return 2 * Long.hashCode(number) + (outgoing ? 1 : 0);
  }
}
