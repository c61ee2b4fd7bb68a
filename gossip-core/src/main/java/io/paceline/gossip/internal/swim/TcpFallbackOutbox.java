package io.paceline.gossip.internal.swim;

import io.paceline.catalog.Transport;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Falls back to TCP for peers that are unreachable over UDP, as detected by {@link
 * BlockedProtocolDetector}. Only memberlist's stream format is used, so the fallback works with any
 * peer:
 *
 * <ul>
 *   <li>User messages (events, queries and catalog messages) are sent as they are on a stream.
 *   <li>Alive, suspect and dead messages have no stream format, so they are replaced by a
 *       push/pull.
 *   <li>Pings and acks are still sent as datagrams, since probes already have their own TCP ping.
 * </ul>
 */
final class TcpFallbackOutbox implements SwimOutbox {
  /** The maximum number of in-flight user messages per peer. Further messages are dropped. */
  static final int MAX_STREAMS_PER_PEER = 32;

  private final SwimOutbox out;
  private final OutgoingStreams streams;
  private final Map<PeerAddress, Transport> blocked = new HashMap<>();
  private final Set<PeerAddress> diverted = new HashSet<>();
  private final Set<PeerAddress> needPushPull = new LinkedHashSet<>();

  TcpFallbackOutbox(SwimOutbox out, OutgoingStreams streams) {
    this.out = out;
    this.streams = streams;
  }

  /** Marks a transport as blocked for a peer. There is a fallback only for UDP. */
  void block(PeerAddress peer, Transport transport) {
    blocked.put(peer, transport);
    diverted.remove(peer);
  }

  /** Resumes using both protocols for a peer. */
  void unblock(PeerAddress peer) {
    blocked.remove(peer);
    diverted.remove(peer);
    needPushPull.remove(peer);
  }

  /** Returns whether UDP or TCP is blocked for a peer. */
  boolean isBlocked(PeerAddress peer) {
    return blocked.containsKey(peer);
  }

  boolean isBlocked(PeerAddress peer, Transport transport) {
    return !blocked.isEmpty() && blocked.get(peer) == transport;
  }

  /** Returns the peers for which the given transport is blocked, in no particular order. */
  Stream<PeerAddress> blockedPeers(Transport transport) {
    return blocked.keySet().stream().filter(peer -> isBlocked(peer, transport));
  }

  /**
   * Returns whether any message to this peer has gone through the fallback since the last call to
   * {@link #block}.
   */
  boolean hasDiverted(PeerAddress peer) {
    return diverted.contains(peer);
  }

  @Override
  public void packet(PeerAddress to, List<Message> parts, boolean checksum) {
    if (isBlocked(to, Transport.UDP)) {
      diverted.add(to);
      fallback(to, parts, checksum);
    } else {
      out.packet(to, parts, checksum);
    }
  }

  private void fallback(PeerAddress to, List<Message> parts, boolean checksum) {
    List<Message> probes = new ArrayList<>();
    for (Message part : parts) {
      switch (part.type()) {
        case USER -> userMessage(to, part);
        case ALIVE, SUSPECT, DEAD -> needPushPull.add(to);
        case PING, INDIRECT_PING, ACK, NACK, PUSH_PULL, ERROR -> probes.add(part);
      }
    }
    if (!probes.isEmpty()) {
      out.packet(to, probes, checksum);
    }
  }

  /**
   * Sends a user message over a stream. If the peer's stream limit has been reached, drops the
   * message and schedules a push/pull instead, since push/pull state includes recent events.
   */
  private void userMessage(PeerAddress to, Message message) {
    if (streams.countTo(to) < MAX_STREAMS_PER_PEER) {
      streams.send(to, message);
    } else {
      needPushPull.add(to);
    }
  }

  /** Returns whether any peer needs a push/pull because it has missed gossip. */
  boolean isPushPullNeeded() {
    return !needPushPull.isEmpty();
  }

  /** Removes and returns up to {@code max} peers that need a push/pull, in FIFO order. */
  List<PeerAddress> takePushPullTargets(int max) {
    List<PeerAddress> taken = new ArrayList<>();
    for (Iterator<PeerAddress> it = needPushPull.iterator(); it.hasNext() && taken.size() < max; ) {
      taken.add(it.next());
      it.remove();
    }
    return taken;
  }

  @Override
  public void openStream(StreamId stream, PeerAddress to, Message first) {
    out.openStream(stream, to, first);
  }

  @Override
  public void keepStream(StreamId stream) {
    out.keepStream(stream);
  }

  @Override
  public void reply(StreamId stream, Message message) {
    out.reply(stream, message);
  }

  @Override
  public void closeStream(StreamId stream) {
    out.closeStream(stream);
  }
}
