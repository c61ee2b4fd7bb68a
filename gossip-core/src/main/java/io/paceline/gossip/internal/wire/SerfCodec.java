package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.collect.OrderedMap;
import io.paceline.gossip.internal.message.ConflictResponse;
import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.message.KeyResponse;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SerfMessage;
import io.paceline.gossip.internal.message.SerfMessage.JoinIntent;
import io.paceline.gossip.internal.message.SerfMessage.LeaveIntent;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.message.SerfMessage.QueryResponse;
import io.paceline.gossip.internal.message.SerfMessage.Relay;
import io.paceline.gossip.internal.message.SerfMessage.SerfState;
import io.paceline.gossip.internal.message.SerfMessage.SerfState.Event;
import io.paceline.gossip.internal.message.SerfMessage.SerfState.EventsAt;
import io.paceline.gossip.internal.message.SerfMessage.UserEventMessage;
import io.paceline.gossip.internal.message.SerfMessageType;
import io.paceline.gossip.internal.message.Vector;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes Serf messages and their payloads, including the leading type byte. Decoded
 * maps preserve wire order, and message fields are written in sorted order. Stateless.
 */
public final class SerfCodec {
  /** The marker byte that precedes the tags in a member's metadata. */
  private static final int TAGS = 0xff;

  /** The byte that precedes the coordinate in an ack's payload. */
  private static final int COORDINATE = 1;

  /** The type bytes of conflict responses, key requests and key responses. */
  static final int CONFLICT_RESPONSE = 6;

  static final int KEY_REQUEST = 7;
  static final int KEY_RESPONSE = 8;

  private static final List<SerfMessageType> TYPES = List.of(SerfMessageType.values());

  private static final String ROLE = "role";

  private static final Vector NO_VECTOR = Vector.of();

  private SerfCodec() {}

  public static Bytes encode(SerfMessage message) {
    MsgpackWriter out = new MsgpackWriter();
    out.rawByte(message.type().code());
    switch (message.type()) {
      case LEAVE_INTENT -> writeBody(out, (LeaveIntent) message);
      case JOIN_INTENT -> writeBody(out, (JoinIntent) message);
      case STATE -> writeBody(out, (SerfState) message);
      case USER_EVENT -> writeBody(out, (UserEventMessage) message);
      case QUERY -> writeBody(out, (QueryMessage) message);
      case QUERY_RESPONSE -> writeBody(out, (QueryResponse) message);
      case RELAY -> writeBody(out, (Relay) message);
    }
    return out.toBytes();
  }

  /** Reads the body of a user message, or the user state of a push/pull. */
  public static SerfMessage decode(Bytes body) throws WireFormatException {
    MsgpackReader in = reader(body);
    SerfMessageType type = type(in.rawByte());
    if (type != SerfMessageType.STATE && body.size() > WireLimits.SERF_MESSAGE_BYTES) {
      throw new WireFormatException(Reason.TOO_LARGE, type + " of " + body.size() + " bytes");
    }
    return switch (type) {
      case LEAVE_INTENT -> readLeave(in);
      case JOIN_INTENT -> readJoin(in);
      case STATE -> readState(in);
      case USER_EVENT -> readUserEvent(in);
      case QUERY -> readQuery(in);
      case QUERY_RESPONSE -> readResponse(in);
      case RELAY -> readRelay(in);
    };
  }

  private static MsgpackReader reader(Bytes bytes) {
    return new MsgpackReader(bytes.toByteArray());
  }

  private static SerfMessageType type(int code) throws WireFormatException {
    for (SerfMessageType type : TYPES) {
      if (type.code() == code) {
        return type;
      }
    }
    throw new WireFormatException(Reason.UNKNOWN_TYPE, "Serf message type " + code);
  }

  /** Checks a payload's first byte, and returns a reader for the rest. */
  static MsgpackReader after(int code, Bytes payload) throws WireFormatException {
    MsgpackReader in = reader(payload);
    int found = in.rawByte();
    if (found != code) {
      throw new WireFormatException(Reason.UNKNOWN_TYPE, "first byte " + found + ", not " + code);
    }
    return in;
  }

  // ---- intents ----

  private static void writeBody(MsgpackWriter out, JoinIntent intent) {
    out.mapHeader(2);
    out.string("LTime").uint64(intent.lTime());
    out.string("Node").string(intent.node());
  }

  private static void writeBody(MsgpackWriter out, LeaveIntent intent) {
    out.mapHeader(3);
    out.string("LTime").uint64(intent.lTime());
    out.string("Node").string(intent.node());
    out.string("Prune").bool(intent.prune());
  }

  private static LeaveIntent readLeave(MsgpackReader in) throws WireFormatException {
    long lTime = 0;
    String node = "";
    boolean prune = false;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "LTime" -> lTime = in.uint64();
        case "Node" -> node = MemberNames.read(in);
        case "Prune" -> prune = in.bool();
        default -> in.skip();
      }
    }
    return new LeaveIntent(lTime, MemberNames.required(node), prune);
  }

  /** Reads a join intent, which has the same format as a leave intent without the prune flag. */
  private static JoinIntent readJoin(MsgpackReader in) throws WireFormatException {
    LeaveIntent intent = readLeave(in);
    return new JoinIntent(intent.lTime(), intent.node());
  }

  // ---- user events ----

  private static void writeBody(MsgpackWriter out, UserEventMessage event) {
    out.mapHeader(4);
    out.string("CC").bool(event.coalesce());
    out.string("LTime").uint64(event.lTime());
    out.string("Name").string(event.name());
    out.string("Payload").bytesOrNil(event.payload());
  }

  private static UserEventMessage readUserEvent(MsgpackReader in) throws WireFormatException {
    long lTime = 0;
    String name = "";
    Bytes payload = Bytes.EMPTY;
    boolean coalesce = false;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "CC" -> coalesce = in.bool();
        case "LTime" -> lTime = in.uint64();
        case "Name" -> name = in.string();
        case "Payload" -> payload = in.bytes();
        default -> in.skip();
      }
    }
    return new UserEventMessage(lTime, name, payload, coalesce);
  }

  // ---- queries ----

  private static void writeBody(MsgpackWriter out, QueryMessage query) {
    out.mapHeader(11);
    SharedFields.writeIp(out, "Addr", query.source());
    writeFilters(out.string("Filters"), query.filters());
    out.string("Flags").uint64(query.flags());
    out.string("ID").uint64(query.id());
    out.string("LTime").uint64(query.lTime());
    out.string("Name").string(query.name());
    out.string("Payload").bytesOrNil(query.payload());
    out.string("Port").uint64(query.source().port());
    out.string("RelayFactor").uint64(query.relayFactor());
    out.string("SourceNode").string(query.sourceNode());
    out.string("Timeout").int64(query.timeoutNanos());
  }

  private static void writeFilters(MsgpackWriter out, List<Bytes> filters) {
    if (filters.isEmpty()) {
      out.nil();
      return;
    }
    out.arrayHeader(filters.size());
    filters.forEach(out::bytes);
  }

  private static QueryMessage readQuery(MsgpackReader in) throws WireFormatException {
    long lTime = 0;
    long id = 0;
    byte @Nullable [] ip = null;
    int port = 0;
    String sourceNode = "";
    List<Bytes> filters = List.of();
    long flags = 0;
    int relayFactor = 0;
    long timeoutNanos = 0;
    String name = "";
    Bytes payload = Bytes.EMPTY;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "LTime" -> lTime = in.uint64();
        case "ID" -> id = in.uint32();
        case "Addr" -> ip = SharedFields.ip(in);
        case "Port" -> port = in.uint16();
        case "SourceNode" -> sourceNode = MemberNames.readOptional(in);
        case "Filters" -> filters = readFilters(in);
        case "Flags" -> flags = in.uint32();
        case "RelayFactor" -> relayFactor = in.uint8();
        case "Timeout" -> timeoutNanos = in.int64();
        case "Name" -> name = in.string();
        case "Payload" -> payload = in.bytes();
        default -> in.skip();
      }
    }
    return new QueryMessage(
        lTime,
        id,
        SharedFields.address(ip, port),
        sourceNode,
        filters,
        flags,
        relayFactor,
        timeoutNanos,
        name,
        payload);
  }

  /**
   * Reads a query's filters. Empty filters are rejected, because forwarding them would crash Go
   * peers.
   */
  private static List<Bytes> readFilters(MsgpackReader in) throws WireFormatException {
    List<Bytes> filters = in.list(WireLimits.QUERY_FILTERS, MsgpackReader::bytes);
    if (filters.contains(Bytes.EMPTY)) {
      throw SharedFields.invalid("empty filter");
    }
    return filters;
  }

  private static void writeBody(MsgpackWriter out, QueryResponse response) {
    out.mapHeader(5);
    out.string("Flags").uint64(response.flags());
    out.string("From").string(response.from());
    out.string("ID").uint64(response.id());
    out.string("LTime").uint64(response.lTime());
    out.string("Payload").bytesOrNil(response.payload());
  }

  private static QueryResponse readResponse(MsgpackReader in) throws WireFormatException {
    long lTime = 0;
    long id = 0;
    String from = "";
    long flags = 0;
    Bytes payload = Bytes.EMPTY;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "LTime" -> lTime = in.uint64();
        case "ID" -> id = in.uint32();
        case "From" -> from = MemberNames.read(in);
        case "Flags" -> flags = in.uint32();
        case "Payload" -> payload = in.bytes();
        default -> in.skip();
      }
    }
    return new QueryResponse(lTime, id, MemberNames.required(from), flags, payload);
  }

  // ---- relays ----

  /*
   * A message to pass on: a header map, followed by a complete Serf message.
   *
   * {DestAddr: {IP, Port, Zone}, DestName} | type | body
   */

  private static void writeBody(MsgpackWriter out, Relay relay) {
    out.mapHeader(2);
    out.string("DestAddr").mapHeader(3);
    SharedFields.writeIp(out, "IP", relay.destination());
    out.string("Port").uint64(relay.destination().port());
    out.string("Zone").string("");
    out.string("DestName").string(relay.destinationName());
    out.rawBytes(relay.message());
  }

  private static Relay readRelay(MsgpackReader in) throws WireFormatException {
    @Nullable PeerAddress destination = null;
    String name = "";
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "DestAddr" -> destination = readAddress(in);
        case "DestName" -> name = MemberNames.readOptional(in);
        default -> in.skip();
      }
    }
    if (destination == null) {
      throw SharedFields.invalid("no address");
    }
    if (in.remaining() == 0) {
      throw new WireFormatException(Reason.EMPTY, "nothing to relay");
    }
    return new Relay(destination, name, in.rawBytes(in.remaining()));
  }

  private static PeerAddress readAddress(MsgpackReader in) throws WireFormatException {
    byte @Nullable [] ip = null;
    int port = 0;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "IP" -> ip = SharedFields.ip(in);
        case "Port" -> port = in.uint16();
        // This also skips the zone of a link-local address, which is meaningless on other hosts.
        default -> in.skip();
      }
    }
    return SharedFields.address(ip, port);
  }

  // ---- push/pull state ----

  /*
   * Serf's part of a push/pull. Serf's agents send their whole ring of recent events, 512 slots
   * most of which are nil; only the used ones are kept here and written again, which they accept.
   */

  private static void writeBody(MsgpackWriter out, SerfState state) {
    out.mapHeader(6);
    out.string("EventLTime").uint64(state.eventLTime());
    out.string("Events").arrayHeader(state.events().size());
    for (EventsAt events : state.events()) {
      writeBody(out, events);
    }
    out.string("LTime").uint64(state.lTime());
    out.string("LeftMembers").strings(state.leftMembers());
    out.string("QueryLTime").uint64(state.queryLTime());
    out.string("StatusLTimes").mapHeader(state.statusLTimes().size());
    state.statusLTimes().forEach((name, lTime) -> out.string(name).uint64(lTime));
  }

  private static void writeBody(MsgpackWriter out, EventsAt events) {
    out.mapHeader(2);
    out.string("Events").arrayHeader(events.events().size());
    for (Event event : events.events()) {
      out.mapHeader(event.ageMillis() == 0 ? 2 : 3);
      if (event.ageMillis() != 0) {
        out.string("Age").uint64(event.ageMillis());
      }
      out.string("Name").string(event.name());
      out.string("Payload").bytesOrNil(event.payload());
    }
    out.string("LTime").uint64(events.lTime());
  }

  private static SerfState readState(MsgpackReader in) throws WireFormatException {
    long lTime = 0;
    Map<String, Long> statusLTimes = Map.of();
    List<String> leftMembers = List.of();
    long eventLTime = 0;
    List<EventsAt> events = List.of();
    long queryLTime = 0;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "LTime" -> lTime = in.uint64();
        case "StatusLTimes" -> statusLTimes = readStatusLTimes(in);
        case "LeftMembers" -> leftMembers = readLeftMembers(in);
        case "EventLTime" -> eventLTime = in.uint64();
        case "Events" -> events = readRing(in);
        case "QueryLTime" -> queryLTime = in.uint64();
        default -> in.skip();
      }
    }
    return new SerfState(lTime, statusLTimes, leftMembers, eventLTime, events, queryLTime);
  }

  private static Map<String, Long> readStatusLTimes(MsgpackReader in) throws WireFormatException {
    Map<String, Long> statusLTimes = new LinkedHashMap<>();
    int count = in.mapHeader(WireLimits.SERF_STATE_NAMES);
    for (int entries = count; entries > 0; entries--) {
      @Nullable String name = readName(in);
      long lTime = in.uint64();
      if (name != null) {
        statusLTimes.put(name, lTime);
      }
    }
    return statusLTimes;
  }

  private static List<String> readLeftMembers(MsgpackReader in) throws WireFormatException {
    List<String> leftMembers = new ArrayList<>();
    int names = in.arrayHeader(WireLimits.SERF_STATE_NAMES);
    for (int count = names; count > 0; count--) {
      @Nullable String name = readName(in);
      if (name != null) {
        leftMembers.add(name);
      }
    }
    return leftMembers;
  }

  /**
   * Reads a member name, or returns null if it is invalid. This is not an error, because a Go peer
   * may have accepted such a name and the rest of its state is still useful.
   */
  private static @Nullable String readName(MsgpackReader in) throws WireFormatException {
    try {
      return MemberNames.read(in);
    } catch (WireFormatException e) {
      if (e.reason() == Reason.INVALID_VALUE) {
        return null;
      }
      throw e;
    }
  }

  private static List<EventsAt> readRing(MsgpackReader in) throws WireFormatException {
    List<EventsAt> ring = new ArrayList<>();
    int left = WireLimits.SERF_STATE_EVENTS;
    for (int slots = in.arrayHeader(); slots > 0; slots--) {
      if (!in.tryNil()) {
        EventsAt events = readEventsAt(in, left);
        // Count an empty slot as one event, because it also uses memory.
        left -= Math.max(1, events.events().size());
        ring.add(events);
        requireEventsLeft(left);
      }
    }
    return ring;
  }

  private static void requireEventsLeft(int left) throws WireFormatException {
    if (left < 0) {
      throw new WireFormatException(
          Reason.TOO_LARGE, "more than " + WireLimits.SERF_STATE_EVENTS + " events");
    }
  }

  private static EventsAt readEventsAt(MsgpackReader in, int maxEvents) throws WireFormatException {
    long lTime = 0;
    List<Event> events = List.of();
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "LTime" -> lTime = in.uint64();
        case "Events" -> events = in.list(maxEvents, SerfCodec::readEvent);
        default -> in.skip();
      }
    }
    return new EventsAt(lTime, events);
  }

  private static Event readEvent(MsgpackReader in) throws WireFormatException {
    long ageMillis = 0;
    String name = "";
    Bytes payload = Bytes.EMPTY;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "Name" -> name = in.string();
        case "Payload" -> payload = in.bytes();
        case "Age" -> ageMillis = in.uint64();
        default -> in.skip();
      }
    }
    return new Event(name, payload, ageMillis);
  }

  // ---- key queries ----

  /*
   * The payloads of the internal key queries and of their answers.
   *
   * 07 | {Key}      08 | {Keys, Message, PrimaryKey, Result}
   */

  /** Encodes a key request. The key is empty for a request to list the keys. */
  public static Bytes encodeKeyRequest(Bytes key) {
    MsgpackWriter out = new MsgpackWriter();
    out.rawByte(KEY_REQUEST).mapHeader(1);
    out.string("Key").bytes(key);
    return out.toBytes();
  }

  public static Bytes decodeKeyRequest(Bytes payload) throws WireFormatException {
    MsgpackReader in = after(KEY_REQUEST, payload);
    Bytes key = Bytes.EMPTY;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "Key" -> key = in.bytes();
        default -> in.skip();
      }
    }
    return key;
  }

  public static Bytes encodeKeyResponse(KeyResponse response) {
    MsgpackWriter out = new MsgpackWriter();
    out.rawByte(KEY_RESPONSE).mapHeader(4);
    if (response.keys().isEmpty()) {
      out.string("Keys").nil();
    } else {
      out.string("Keys").strings(response.keys());
    }
    out.string("Message").string(response.message());
    out.string("PrimaryKey").string(response.primaryKey());
    out.string("Result").bool(response.result());
    return out.toBytes();
  }

  public static KeyResponse decodeKeyResponse(Bytes payload) throws WireFormatException {
    MsgpackReader in = after(KEY_RESPONSE, payload);
    boolean result = false;
    String message = "";
    List<String> keys = List.of();
    String primaryKey = "";
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "Result" -> result = in.bool();
        case "Message" -> message = in.string();
        case "Keys" -> keys = in.list(MsgpackReader::string);
        case "PrimaryKey" -> primaryKey = in.string();
        default -> in.skip();
      }
    }
    return new KeyResponse(result, message, keys, primaryKey);
  }

  // ---- the conflict query ----

  /*
   * An answer to the internal conflict query.
   *
   * 06 | {Addr, DelegateCur, … Tags}      06 | nil
   */

  /**
   * Encodes a response to a conflict query. The argument is empty if the member in question is
   * unknown.
   */
  public static Bytes encodeConflictResponse(Optional<ConflictResponse> response) {
    MsgpackWriter out = new MsgpackWriter();
    out.rawByte(CONFLICT_RESPONSE);
    response.ifPresentOrElse(member -> writeMember(out, member), out::nil);
    return out.toBytes();
  }

  private static void writeMember(MsgpackWriter out, ConflictResponse member) {
    Versions versions = member.versions();
    out.mapHeader(11);
    SharedFields.writeIp(out, "Addr", member.address());
    out.string("DelegateCur").uint64(versions.delegateCurrent());
    out.string("DelegateMax").uint64(versions.delegateMax());
    out.string("DelegateMin").uint64(versions.delegateMin());
    out.string("Name").string(member.name());
    out.string("Port").uint64(member.address().port());
    out.string("ProtocolCur").uint64(versions.protocolCurrent());
    out.string("ProtocolMax").uint64(versions.protocolMax());
    out.string("ProtocolMin").uint64(versions.protocolMin());
    out.string("Status").uint64(member.status());
    out.string("Tags").stringMap(member.tags());
  }

  // ---- tags ----

  /*
   * A member's tags as its meta. The oldest Serf agents sent the bare text of the role, and so an
   * empty meta is an empty role.
   *
   * ff | {text: text}
   */

  /** Encodes a member's tags as member metadata. */
  public static Bytes encodeTags(Map<String, String> tags) {
    return new MsgpackWriter().rawByte(TAGS).stringMap(tags).toBytes();
  }

  /**
   * Decodes a member's metadata into tags. Metadata without the tag marker is treated as a legacy
   * role name.
   */
  public static Map<String, String> decodeTags(Bytes meta) throws WireFormatException {
    if (meta.isEmpty() || meta.at(0) != TAGS) {
      return OrderedMap.copyOf(Map.of(ROLE, meta.utf8()));
    }
    return OrderedMap.copyOf(after(TAGS, meta).stringMap());
  }

  // ---- coordinates ----

  /*
   * The network coordinate in an ack's payload.
   *
   * 01 | {Adjustment, Error, Height, Vec: [8 numbers]}
   */

  /** Encodes the payload of an ack. */
  public static Bytes encodeCoordinate(Coordinate coordinate) {
    MsgpackWriter out = new MsgpackWriter(160);
    out.rawByte(COORDINATE).mapHeader(4);
    out.string("Adjustment").float64(coordinate.adjustment());
    out.string("Error").float64(coordinate.error());
    out.string("Height").float64(coordinate.height());
    Vector vector = coordinate.vector();
    out.string("Vec").arrayHeader(vector.size());
    for (int i = 0; i < vector.size(); i++) {
      out.float64(vector.at(i));
    }
    return out.toBytes();
  }

  public static Coordinate decodeCoordinate(Bytes payload) throws WireFormatException {
    MsgpackReader in = after(COORDINATE, payload);
    Vector vector = NO_VECTOR;
    double error = 0;
    double adjustment = 0;
    double height = 0;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "Vec" -> vector = readVector(in);
        case "Error" -> error = in.float64();
        case "Adjustment" -> adjustment = in.float64();
        case "Height" -> height = in.float64();
        default -> in.skip();
      }
    }
    return new Coordinate(vector, error, adjustment, height);
  }

  private static Vector readVector(MsgpackReader in) throws WireFormatException {
    double[] vector = new double[in.arrayHeader()];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = in.float64();
    }
    return Vector.of(vector);
  }
}
