package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.message.SerfMessage.QueryResponse;
import io.paceline.gossip.internal.message.SerfMessage.UserEventMessage;
import io.paceline.gossip.internal.wire.SerfCodec;
import java.time.Duration;

/**
 * Validates an application's events, queries and responses on the caller's thread. Each method
 * throws {@link IllegalArgumentException} if its input is invalid. The engine checks the sizes of
 * queries and responses again, because the Lamport time can add up to 8 bytes.
 */
public record RequestRules(String nodeName) {
  private static final long FIRST_LTIME = 1;
  private static final int LONGEST_ID = Integer.MAX_VALUE;

  /** Rejects names that are reserved for Serf's internal queries. */
  public static void requireUnreserved(String name) {
    if (name.startsWith(Queries.INTERNAL)) {
      throw new IllegalArgumentException(
          "query names that start with " + Queries.INTERNAL + " are reserved for Serf: " + name);
    }
  }

  /** Rejects a user event that could be oversized, depending on the Lamport time that it gets. */
  public static void requireEvent(String name, Bytes payload) {
    requireSize(
        "user event",
        SerfCodec.encode(new UserEventMessage(Long.MAX_VALUE, name, payload, false)),
        UserEvents.BYTES_MAX);
  }

  /** Rejects a query that is oversized, has a reserved name or has too many filters. */
  public void requireQuery(QueryRequest request, PeerAddress source) {
    requireUnreserved(request.name());
    long timeoutNanos = request.timeout().map(Duration::toNanos).orElse(Long.MAX_VALUE);
    QueryMessage query =
        new QueryMessage(
            FIRST_LTIME,
            LONGEST_ID,
            source,
            nodeName,
            QueryFilters.encode(request),
            0,
            request.relayFactor(),
            timeoutNanos,
            request.name(),
            request.payload());
    requireSize("query", SerfCodec.encode(query), Queries.BYTES_MAX);
  }

  /** Rejects an oversized response. */
  public void requireResponse(Bytes payload) {
    requireSize(
        "query response",
        SerfCodec.encode(new QueryResponse(FIRST_LTIME, LONGEST_ID, nodeName, 0, payload)),
        Queries.BYTES_MAX);
  }

  static void requireSize(String what, Bytes body, int bytesMax) {
    int bytes = body.size();
    if (bytes > bytesMax) {
      throw new IllegalArgumentException(
          what + " takes " + bytes + " bytes, at most " + bytesMax + " allowed");
    }
  }
}
