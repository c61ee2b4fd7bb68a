package io.paceline.gossip.message;

import io.paceline.catalog.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A memberlist message, carried in a packet or on a stream. */
public sealed interface Message {
  MessageType type();

  /**
   * A direct probe (SWIM's ping). The ack goes to {@code source} where one is given, else to the
   * sender of the datagram.
   *
   * @param seqNo copied into the ack
   * @param node the intended recipient's name; empty is accepted by any member
   * @param sourceNode the sender's name, empty if unknown
   * @param source where the ack should go
   * @param target if present, only a process that advertises this address acks. This field is a
   *     Paceline extension; other members ignore it and ack by name alone
   * @param watch whether the stream of this ping is to stay open after the ack; also a Paceline
   *     extension
   */
  record Ping(
      long seqNo,
      String node,
      String sourceNode,
      @Nullable PeerAddress source,
      @Nullable PeerAddress target,
      boolean watch)
      implements Message {
    /** Creates a ping that does not open a crash watch. */
    public Ping(
        long seqNo,
        String node,
        String sourceNode,
        @Nullable PeerAddress source,
        @Nullable PeerAddress target) {
      this(seqNo, node, sourceNode, source, target, false);
    }

    /** Creates a ping without Paceline's extension fields. */
    public Ping(long seqNo, String node, String sourceNode, @Nullable PeerAddress source) {
      this(seqNo, node, sourceNode, source, null);
    }

    @Override
    public MessageType type() {
      return MessageType.PING;
    }

    /**
     * Returns whether the sender advertises an IP address other than the datagram's source.
     * Addresses of different families are not compared: a dual-stack host uses the receiver's
     * address family.
     */
    public boolean advertisesOtherIp(PeerAddress from) {
      return source != null
          && !source.ip().equals(from.ip())
          && source.ip().getAddress().length == from.ip().getAddress().length;
    }
  }

  /**
   * A request to probe a third member (SWIM's ping-req).
   *
   * @param seqNo the requester's number, the same as in its direct ping
   * @param target address of the member to probe; port 0 stands for the receiver's own port
   * @param node the target's name
   * @param nack whether the requester wants a nack when no ack came in time
   * @param sourceNode the requester's name, empty if unknown
   * @param source where the answer should go
   */
  record IndirectPing(
      long seqNo,
      PeerAddress target,
      String node,
      boolean nack,
      String sourceNode,
      @Nullable PeerAddress source)
      implements Message {
    @Override
    public MessageType type() {
      return MessageType.INDIRECT_PING;
    }
  }

  /**
   * The response to a ping. Its last two fields are Paceline extensions, which other
   * implementations ignore.
   *
   * @param seqNo copied from the ping
   * @param payload Serf's network coordinate, empty over TCP and in forwarded acks
   * @param seen where the ping came from, if that is not the IP address that its sender advertises
   *     and the sender is not an alive member here: it may not be reachable there
   * @param uptimeMillis how long the process has been running; only in the ack of a ping with a
   *     {@link Ping#target}, else 0
   */
  record Ack(long seqNo, Bytes payload, @Nullable PeerAddress seen, long uptimeMillis)
      implements Message {

    /** Creates an ack without Paceline's extension fields. */
    public Ack(long seqNo, Bytes payload) {
      this(seqNo, payload, null, 0);
    }

    @Override
    public MessageType type() {
      return MessageType.ACK;
    }
  }

  /**
   * The response of a peer that was asked for an indirect ping and got no ack in time: the peer is
   * healthy, the target may not be (Lifeguard).
   *
   * @param seqNo the requester's number
   */
  record Nack(long seqNo) implements Message {
    @Override
    public MessageType type() {
      return MessageType.NACK;
    }
  }

  /**
   * A suspicion: {@code from} got no ack from {@code node}.
   *
   * @param incarnation the suspected incarnation
   * @param node the suspect
   * @param from the suspecting member
   * @param crash whether it is a crash report: the watch of {@code from} broke before its pings
   *     failed. This field is a Paceline extension
   */
  record Suspect(long incarnation, String node, String from, boolean crash) implements Message {
    /** Creates an ordinary suspicion. */
    public Suspect(long incarnation, String node, String from) {
      this(incarnation, node, from, false);
    }

    @Override
    public MessageType type() {
      return MessageType.SUSPECT;
    }
  }

  /**
   * Announces that a member is alive, with its address and metadata.
   *
   * @param incarnation at least 1 to have any effect
   * @param node the member's name
   * @param address where it listens; port 0 stands for the receiver's own port
   * @param meta its tags, encoded; at most 512 bytes
   * @param versions the protocol versions that it speaks
   */
  record Alive(long incarnation, String node, PeerAddress address, Bytes meta, Versions versions)
      implements Message {
    @Override
    public MessageType type() {
      return MessageType.ALIVE;
    }
  }

  /**
   * Declares a member dead, or announces that it leaves.
   *
   * @param incarnation the incarnation that it refers to
   * @param node the dead member
   * @param from the declaring member; equal to {@code node} for a graceful leave
   */
  record Dead(long incarnation, String node, String from) implements Message {
    @Override
    public MessageType type() {
      return MessageType.DEAD;
    }

    /**
     * Returns whether the member left on purpose (SWIM's leave, memberlist's {@code From == Node}).
     */
    public boolean left() {
      return node.equals(from);
    }
  }

  /**
   * One side of an anti-entropy exchange over a stream: the sender's whole state.
   *
   * @param join whether the opener joins, as opposed to periodic anti-entropy
   * @param nodes all members that the sender knows, itself included
   * @param userState the Serf layer's state, empty if there is none
   */
  record PushPull(boolean join, List<PushPullNode> nodes, Bytes userState) implements Message {
    @Override
    public MessageType type() {
      return MessageType.PUSH_PULL;
    }
  }

  /**
   * An opaque payload for the upper layer: a Serf message or a Paceline catalog message.
   *
   * @param body starts with that layer's own type byte
   */
  record UserMessage(Bytes body) implements Message {
    @Override
    public MessageType type() {
      return MessageType.USER;
    }
  }

  /**
   * The response to a stream whose frame could not be read.
   *
   * @param error a human-readable description
   */
  record ErrorMessage(String error) implements Message {
    @Override
    public MessageType type() {
      return MessageType.ERROR;
    }
  }
}
