package io.paceline.gossip.internal.engine;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Transport;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.CloseReason;
import io.paceline.gossip.internal.swim.StreamId;
import io.paceline.gossip.internal.swim.SuspicionRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A node's gossip state machine, covering membership, failure detection, events and the service
 * catalog. It does nothing on its own. Callers pass the current time with each input, and all
 * output goes to an {@link Outbox}. Confined to a single thread.
 *
 * <p>Implementations must be deterministic so that the simulator can replay a run from its random
 * seed. In particular, no layer may depend on an iteration order that varies between runs.
 *
 * <p>After a pause, the owner must drain its sockets before calling {@link #onDeadline}, so that
 * pending acks are processed before any member is suspected.
 */
public interface GossipEngine {
  /** Starts the engine. Must be called before any other input. */
  void start(long nowNanos);

  /** Handles the messages in a packet; {@code from} is the datagram's source address. */
  void onPacket(long nowNanos, PeerAddress from, List<Message> parts);

  /** Handles a message received on an incoming or outgoing stream. */
  void onStream(long nowNanos, StreamId stream, Message message);

  /** Called when a stream closes, unless the engine closed it. */
  void onStreamClosed(long nowNanos, StreamId stream, CloseReason reason);

  /** Records that an outgoing stream is still making progress on a large message. */
  default void onStreamProgress(StreamId stream) {}

  /**
   * Executes a command.
   *
   * @throws IllegalArgumentException if the command is invalid; nothing is changed
   * @throws IllegalStateException if the command arrives too late; nothing is changed
   */
  void onCommand(long nowNanos, Command command);

  /** Handles the result of resolving a seed. The list is empty if resolution failed. */
  void onResolved(long nowNanos, String seed, List<PeerAddress> addresses);

  /** Runs the timers that are due. A late call is safe; an early call does nothing. */
  void onDeadline(long nowNanos);

  /**
   * Returns when {@link #onDeadline} is next due, or {@link Long#MAX_VALUE} if no timer is
   * scheduled.
   */
  long nextDeadline();

  /**
   * Returns all members regardless of status, ordered by name. The same instance is returned until
   * something changes.
   */
  List<Member> members();

  Member localMember();

  /** Returns the visible catalog. The same instance is returned until something changes. */
  CatalogSnapshot catalog();

  /** Returns whether no peer has answered the latest probe, with either an ack or a nack. */
  boolean seemsIsolated();

  /** Returns a member's suspicion history, oldest first. */
  List<SuspicionRecord> suspicionHistory(String member);

  /** Returns the names of the alive or suspect peers for which the given transport is blocked. */
  List<String> blockedPeers(Transport transport);

  /** Describes each problem that keeps this member from reaching its cluster. */
  List<String> problems();

  /** Returns the current counters and queue lengths. */
  EngineMetrics metrics();

  /**
   * Returns the coordinates of this member and of all peers that acked its pings, keyed by member
   * name.
   */
  Map<String, Coordinate> coordinates();

  /** Returns the keys of {@link #coordinates}. The same instance is returned until they change. */
  Set<String> membersWithCoordinate();

  /**
   * Returns the round-trip times to the live peers that have been measured, keyed by member name.
   */
  Map<String, Long> measuredRoundTripNanos();
}
