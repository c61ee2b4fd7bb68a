package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.PeerAddress;
import java.util.function.ObjLongConsumer;

/**
 * The catalog's output. Calls come in order, on the engine's thread, and must never re-enter the
 * catalog. Bodies are those of memberlist user messages and begin with {@link
 * CatalogProtocol#FIRST_BYTE}.
 */
public interface CatalogOutbox {
  /**
   * Sends one datagram on a best-effort basis. The body must not exceed {@link
   * CatalogLimits#PACKET_BYTES}.
   */
  void send(PeerAddress to, Bytes body);

  /**
   * Sends a reliable user message on a stream. The message may still be lost, and a loss is not
   * reported.
   */
  void sendReliable(PeerAddress to, Bytes body);

  /**
   * Sends a message on a stream, and reads the response from the same stream.
   *
   * @param response a callback that is called once, as a later input, with the body and the time.
   *     The body is empty if the stream ended without a response
   */
  void exchange(PeerAddress to, Bytes body, ObjLongConsumer<Bytes> response);

  /** Returns the estimated round trip to a peer. */
  default long roundTripNanos(CatalogPeer peer) {
    return 0;
  }

  /**
   * Reports that a peer may have restarted unnoticed, because the first log from its current
   * process has arrived.
   */
  default void ownerMayHaveRestarted(long nowNanos, String owner) {}

  /** Reports that a catch-up is waiting for an owner that only a peer considers alive. */
  default void ownerIsUnknown(long nowNanos, String owner) {}

  /** Logs that a limit was reached in an exchange that concerns the given member. */
  default void limitReached(CatalogPeer peer, String detail) {}

  /**
   * Runs a step as a separate input, once the readers of the local catalog have its current state.
   * Without readers, the step may run at once.
   */
  default void afterDelivery(Runnable step) {
    step.run();
  }

  /**
   * Reports that the local log has started this epoch. A node with a data directory stores the
   * number.
   */
  void epochChosen(long epoch);
}
