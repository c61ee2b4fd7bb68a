package io.paceline.gossip.swim;

import io.paceline.catalog.Transport;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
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
 * Falls back to TCP for peers that UDP does not reach, as detected by {@link PeerPaths}. Each
 * message is sent in memberlist's stream format, so that any peer understands it:
 *
 * <ul>
 *   <li>a user message (events, queries, the catalog) is sent as a user message;
 *   <li>alive, suspect and dead messages have no stream format, so the peer gets a push/pull
 *       instead;
 *   <li>pings and acks remain datagrams. A probe has its own TCP ping.
 * </ul>
 */
final class TcpFallbackOutbox implements SwimOutbox {
  /** The limit on concurrent user messages to one peer; further ones are dropped. */
  static final int STREAMS_PER_PEER_MAX = 32;

  private final SwimOutbox out;
  private final OutgoingStreams streams;
  private final Map<PeerAddress, Transport> blocked = new HashMap<>();
  private final Set<PeerAddress> diverted = new HashSet<>();
  private final Set<PeerAddress> behind = new LinkedHashSet<>();

  TcpFallbackOutbox(SwimOutbox out, OutgoingStreams streams) {
    this.out = out;
    this.streams = streams;
  }

  /** Records that a protocol does not reach a peer. Only UDP has a fallback. */
  void block(PeerAddress peer, Transport transport) {
    blocked.put(peer, transport);
    diverted.remove(peer);
  }

  /** Resumes using both protocols for a peer. */
  void unblock(PeerAddress peer) {
    blocked.remove(peer);
    diverted.remove(peer);
    behind.remove(peer);
  }

  /** Returns whether UDP or TCP is blocked for a peer. */
  boolean isBlocked(PeerAddress peer) {
    return blocked.containsKey(peer);
  }

  boolean isBlocked(PeerAddress peer, Transport transport) {
    return !blocked.isEmpty() && blocked.get(peer) == transport;
  }

  /** Returns the peers for which this protocol is blocked, in any order. */
  Stream<PeerAddress> blockedPeers(Transport transport) {
    return blocked.keySet().stream().filter(peer -> isBlocked(peer, transport));
  }

  /** Returns whether a message to this peer was diverted since the last {@link #block}. */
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
        case ALIVE, SUSPECT, DEAD -> behind.add(to);
        case PING, INDIRECT_PING, ACK, NACK, PUSH_PULL, ERROR -> probes.add(part);
      }
    }
    if (!probes.isEmpty()) {
      out.packet(to, probes, checksum);
    }
  }

  /**
   * Sends a user message over a stream, or drops it if the peer's stream limit is reached. A
   * push/pull makes up for a dropped message, because the exchanged state contains the recent
   * events.
   */
  private void userMessage(PeerAddress to, Message message) {
    if (streams.countTo(to) < STREAMS_PER_PEER_MAX) {
      streams.send(to, message);
    } else {
      behind.add(to);
    }
  }

  /** Returns whether a peer should get a push/pull because gossip does not reach it. */
  boolean isAnyBehind() {
    return !behind.isEmpty();
  }

  /** Removes up to {@code max} of the peers that need a push/pull, the longest waiting first. */
  List<PeerAddress> takeBehind(int max) {
    List<PeerAddress> taken = new ArrayList<>();
    for (Iterator<PeerAddress> it = behind.iterator(); it.hasNext() && taken.size() < max; ) {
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
