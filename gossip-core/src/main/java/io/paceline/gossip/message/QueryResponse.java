package io.paceline.gossip.message;

import io.paceline.catalog.Bytes;

/**
 * A response to a query, sent directly to its originator.
 *
 * @param lTime the query's
 * @param id the query's
 * @param from the responding member
 * @param flags {@link #FLAG_ACK} for an acknowledgement without payload
 * @param payload the response
 */
public record QueryResponse(long lTime, long id, String from, long flags, Bytes payload)
    implements SerfMessage {
  /** This is only the acknowledgement. */
  public static final long FLAG_ACK = 1;

  @Override
  public SerfMessageType type() {
    return SerfMessageType.QUERY_RESPONSE;
  }
}
