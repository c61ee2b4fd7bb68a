package io.paceline.gossip.message;

import io.paceline.catalog.Bytes;
import java.util.List;
import java.util.Map;

/**
 * A message of the Serf layer: what a {@link Message.UserMessage} or the state of a push/pull
 * carries.
 */
public sealed interface SerfMessage {
  SerfMessageType type();

  /**
   * Announces that a member has joined; it overrides older leave intents.
   *
   * @param lTime member clock
   * @param node the joining member
   */
  record JoinIntent(long lTime, String node) implements SerfMessage {
    @Override
    public SerfMessageType type() {
      return SerfMessageType.JOIN_INTENT;
    }
  }

  /**
   * Announces that a member is about to leave, or that an operator forced a failed one to leave.
   *
   * @param lTime member clock
   * @param node the leaving member
   * @param prune whether peers should forget it altogether
   */
  record LeaveIntent(long lTime, String node, boolean prune) implements SerfMessage {
    @Override
    public SerfMessageType type() {
      return SerfMessageType.LEAVE_INTENT;
    }
  }

  /**
   * A user event as it is gossiped.
   *
   * @param lTime event clock
   * @param name the event's name
   * @param payload for the application
   * @param coalesce whether receivers may coalesce several of one name into the latest
   */
  record UserEventMessage(long lTime, String name, Bytes payload, boolean coalesce)
      implements SerfMessage {
    @Override
    public SerfMessageType type() {
      return SerfMessageType.USER_EVENT;
    }
  }

  /**
   * A query as it is gossiped.
   *
   * @param lTime query clock
   * @param id random, unsigned 32 bits
   * @param source where responses go
   * @param sourceNode the originating member
   * @param filters each one filter type byte and a msgpack value; all must pass
   * @param flags {@link #FLAG_ACK} and {@link #FLAG_NO_BROADCAST}
   * @param relayFactor how many copies of each response are relayed by other members
   * @param timeoutNanos how long responses are awaited
   * @param name names that start with {@code _serf_} are internal
   * @param payload for the application
   */
  record QueryMessage(
      long lTime,
      long id,
      PeerAddress source,
      String sourceNode,
      List<Bytes> filters,
      long flags,
      int relayFactor,
      long timeoutNanos,
      String name,
      Bytes payload)
      implements SerfMessage {
    /** Requests an ack from every member that matches the filters. */
    public static final long FLAG_ACK = 1;

    /** Tells receivers not to rebroadcast the query. */
    public static final long FLAG_NO_BROADCAST = 2;

    @Override
    public SerfMessageType type() {
      return SerfMessageType.QUERY;
    }
  }

  /**
   * A response to a query, sent directly to its originator.
   *
   * @param lTime the query's Lamport time
   * @param id the query's ID
   * @param from the responding member
   * @param flags {@link #FLAG_ACK} for an acknowledgement without payload
   * @param payload the response
   */
  record QueryResponse(long lTime, long id, String from, long flags, Bytes payload)
      implements SerfMessage {
    /** Marks the message as an ack rather than a response. */
    public static final long FLAG_ACK = 1;

    @Override
    public SerfMessageType type() {
      return SerfMessageType.QUERY_RESPONSE;
    }
  }

  /**
   * A message that the receiver forwards to another member.
   *
   * @param destination the address to forward to
   * @param destinationName the name of the member there
   * @param message a complete Serf message, type byte first
   */
  record Relay(PeerAddress destination, String destinationName, Bytes message)
      implements SerfMessage {
    @Override
    public SerfMessageType type() {
      return SerfMessageType.RELAY;
    }
  }

  /**
   * The Serf layer's part of a push/pull.
   *
   * @param lTime member clock
   * @param statusLTimes last status time of every known member
   * @param leftMembers names in state left
   * @param eventLTime event clock
   * @param events recent user events, oldest slot first; empty slots are left out
   * @param queryLTime query clock
   */
  record SerfState(
      long lTime,
      Map<String, Long> statusLTimes,
      List<String> leftMembers,
      long eventLTime,
      List<EventsAt> events,
      long queryLTime)
      implements SerfMessage {
    /** The user events of one Lamport time. */
    public record EventsAt(long lTime, List<Event> events) {}

    /** A remembered user event. */
    public record Event(String name, Bytes payload) {}

    @Override
    public SerfMessageType type() {
      return SerfMessageType.STATE;
    }
  }
}
