package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.PeerAddress;
import java.util.function.ObjLongConsumer;

/**
 * Receives the catalog's outgoing messages and notifications. Methods are called in order on the
 * engine thread and must not call back into the catalog. Each body is the payload of a memberlist
 * user message and starts with {@link CatalogFormat#FIRST_BYTE}.
 */
public interface CatalogOutbox {
  /**
   * Sends one datagram on a best-effort basis. The body must not exceed {@link
   * CatalogLimits#PACKET_BYTES}.
   */
  void send(PeerAddress to, Bytes body);

  /** Sends a user message over a stream. Delivery can still fail, and failures are not reported. */
  void sendReliable(PeerAddress to, Bytes body);

  /**
   * Sends a message on a stream and reads the response from the same stream.
   *
   * @param response called once, asynchronously, with the response body and the current time. The
   *     body is empty if the stream closed without a response
   */
  void exchange(PeerAddress to, Bytes body, ObjLongConsumer<Bytes> response);

  /** Returns the estimated round-trip time to a peer. */
  default long roundTripNanos(CatalogPeer peer) {
    return 0;
  }

  /**
   * Called when a log is first received from a peer's current process, which may indicate an
   * undetected restart.
   */
  default void ownerMayHaveRestarted(long nowNanos, String owner) {}

  /**
   * Called when a member appears to be alive although this node does not list it as such. Either it
   * has sent a message, or catch-up is waiting for its log (rule M8).
   */
  default void ownerIsUnknown(long nowNanos, String owner) {}

  /** Logs that an exchange involving the given member hit a limit. */
  default void limitReached(CatalogPeer peer, String detail) {}

  /**
   * Schedules an ack to run once the current state of the owner's log has been delivered to local
   * readers. If there are no readers, it may run immediately. If it is dropped, the owner repeats
   * its request.
   */
  default void afterDelivery(Runnable ack) {
    ack.run();
  }

  /**
   * Called when the local log starts a new epoch. The node persists the epoch if it has a data
   * directory.
   */
  void epochChosen(long epoch);
}
