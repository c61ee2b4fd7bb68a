package io.paceline.gossip.engine;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.message.Coordinate;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.swim.CloseReason;
import io.paceline.gossip.swim.StreamId;
import io.paceline.gossip.swim.SuspicionRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One node's gossip: membership, failure detection, events and the service catalog. It is passive:
 * inputs carry the time, and output goes to an {@link Outbox}. One thread owns it.
 *
 * <p>After a pause, the owner must drain its sockets before it calls {@link #onDeadline}. Acks that
 * have already arrived are then read before any member is suspected.
 */
public interface GossipEngine {
  /** Starts the engine; must be the first input. */
  void start(long nowNanos);

  /** The messages of one packet; {@code from} is the datagram's source. */
  void onPacket(long nowNanos, PeerAddress from, List<Message> parts);

  /** One message of a stream, ours or a peer's. */
  void onStream(long nowNanos, StreamId stream, Message message);

  /** A stream ended that the engine did not close. */
  void onStreamClosed(long nowNanos, StreamId stream, CloseReason reason);

  /** A datagram could not be sent: the operating system reports the destination as unreachable. */
  void onSendFailed(long nowNanos, PeerAddress to);

  /**
   * Executes a command.
   *
   * @throws IllegalArgumentException if the command is invalid; nothing is changed
   * @throws IllegalStateException if it comes too late; nothing is changed
   */
  void onCommand(long nowNanos, Command command);

  /** The addresses of a seed, none if it could not be resolved. */
  void onResolved(long nowNanos, String seed, List<PeerAddress> addresses);

  /** Runs the timers that are due. A late call is safe; an early call does nothing. */
  void onDeadline(long nowNanos);

  /** When {@link #onDeadline} is next due, {@link Long#MAX_VALUE} if never. */
  long nextDeadline();

  /** All members in any status, ordered by name: the same object as long as nothing changed. */
  List<Member> members();

  /** The local member. */
  Member localMember();

  /** The visible catalog: the same object as long as nothing changed. */
  CatalogSnapshot catalog();

  /** The suspicion history of a member, oldest first. */
  List<SuspicionRecord> suspicionHistory(String member);

  /** The current counters and queue lengths. */
  EngineMetrics metrics();

  /** The coordinates of this member and of all peers that acked its pings, by name. */
  Map<String, Coordinate> coordinates();

  /** The keys of {@link #coordinates}; the same object while they do not change. */
  Set<String> membersWithCoordinate();

  /** The estimated round trip between two members; empty if one never answered a ping. */
  Optional<Duration> rtt(String a, String b);
}
