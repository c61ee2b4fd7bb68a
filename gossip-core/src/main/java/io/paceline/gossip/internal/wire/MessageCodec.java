package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.IndirectPing;
import io.paceline.gossip.internal.message.Message.Nack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.message.MessageType;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes a single datagram message. A message consists of a type byte followed by a
 * msgpack map or, for user messages, the upper layer's raw bytes. As in the Go implementations,
 * trailing bytes are ignored. Those implementations also accept an array of field values in
 * declaration order instead of a map, but no peer sends that form, so this class rejects it. Map
 * keys are written in sorted order. Stateless.
 */
public final class MessageCodec {
  private static final List<MessageType> TYPES = List.of(MessageType.values());

  private MessageCodec() {}

  /**
   * Returns a message's exact encoded size in a datagram, including the type byte but excluding any
   * wrappers.
   *
   * @throws IllegalArgumentException if the message can be sent only on a stream
   */
  public static int encodedBytes(Message message) {
    if (message instanceof UserMessage user) { // its body is already encoded, and may be large
      return 1 + user.body().size();
    }
    MsgpackWriter out = new MsgpackWriter();
    write(out, message);
    return out.size();
  }

  static void write(MsgpackWriter out, Message message) {
    out.rawByte(message.type().code());
    switch (message) {
      case Ping ping -> writeBody(out, ping);
      case IndirectPing ping -> writeBody(out, ping);
      case Ack ack -> writeBody(out, ack);
      case Nack nack -> writeBody(out, nack);
      case Suspect suspect -> writeBody(out, suspect);
      case Alive alive -> writeBody(out, alive);
      case Dead dead -> writeBody(out, dead);
      case UserMessage user -> out.rawBytes(user.body());
      case Message.PushPull _, Message.ErrorMessage _ ->
          throw new IllegalArgumentException(message.type() + " must be sent on a stream");
    }
  }

  /** Reads the remaining input as a single message. */
  static Message read(MsgpackReader in) throws WireFormatException {
    int code = in.rawByte();
    MessageType type = type(code);
    return switch (type) {
      case PING -> new ProbeFields(in).ping();
      case INDIRECT_PING -> new ProbeFields(in).indirectPing();
      case ACK -> new ProbeFields(in).ack();
      case NACK -> new Nack(new ProbeFields(in).seqNo);
      case SUSPECT -> readSuspect(in);
      case ALIVE -> readAlive(in);
      case DEAD -> readDead(in);
      case USER -> new UserMessage(in.rawBytes(in.remaining()));
      case PUSH_PULL, ERROR ->
          throw new WireFormatException(Reason.UNKNOWN_TYPE, type + " in a datagram");
    };
  }

  static MessageType type(int code) throws WireFormatException {
    for (MessageType type : TYPES) {
      if (type.code() == code) {
        return type;
      }
    }
    throw new WireFormatException(Reason.UNKNOWN_TYPE, "message type " + code);
  }

  // ---- probes ----

  static void writeBody(MsgpackWriter out, Ping ping) {
    PeerAddress target = ping.target();
    int fields = 2 + SharedFields.sourceFields(ping.sourceNode(), ping.source());
    out.mapHeader(fields + (target == null ? 0 : 2) + (ping.watch() ? 1 : 0));
    out.string("Node").string(ping.node());
    if (target != null) {
      out.string("Port").uint64(target.port());
    }
    out.string("SeqNo").uint64(ping.seqNo());
    SharedFields.writeSource(out, ping.sourceNode(), ping.source());
    if (target != null) {
      SharedFields.writeIp(out, "Target", target);
    }
    if (ping.watch()) {
      out.string("Watch").bool(true);
    }
  }

  private static void writeBody(MsgpackWriter out, IndirectPing ping) {
    out.mapHeader(5 + SharedFields.sourceFields(ping.sourceNode(), ping.source()));
    out.string("Nack").bool(ping.nack());
    out.string("Node").string(ping.node());
    out.string("Port").uint64(ping.target().port());
    out.string("SeqNo").uint64(ping.seqNo());
    SharedFields.writeSource(out, ping.sourceNode(), ping.source());
    SharedFields.writeIp(out, "Target", ping.target());
  }

  static void writeBody(MsgpackWriter out, Ack ack) {
    boolean timed = ack.uptimeMillis() > 0;
    out.mapHeader(2 + SharedFields.sourceFields("", ack.seen()) + (timed ? 1 : 0));
    out.string("Payload").bytesOrNil(ack.payload());
    out.string("SeqNo").uint64(ack.seqNo());
    SharedFields.writeSource(out, "", ack.seen());
    if (timed) {
      out.string("Uptime").uint64(ack.uptimeMillis());
    }
  }

  private static void writeBody(MsgpackWriter out, Nack nack) {
    out.mapHeader(1);
    out.string("SeqNo").uint64(nack.seqNo());
  }

  /**
   * The decoded fields of a ping, an indirect ping, an ack or a nack, which all use the same field
   * names.
   */
  static final class ProbeFields {
    private long seqNo;
    private String node = "";
    private String sourceNode = "";
    private byte @Nullable [] sourceIp;
    private int sourcePort;
    private byte @Nullable [] targetIp;
    private int targetPort;
    private boolean watch;
    private boolean nack;
    private Bytes payload = Bytes.EMPTY;
    private long uptimeMillis;

    ProbeFields(MsgpackReader in) throws WireFormatException {
      for (int entries = in.mapHeader(); entries > 0; entries--) {
        switch (in.fieldName()) {
          case "SeqNo" -> seqNo = in.uint32();
          case "Node" -> node = MemberNames.readOptional(in);
          case "SourceNode" -> sourceNode = MemberNames.readOptional(in);
          case "SourceAddr" -> sourceIp = SharedFields.ip(in);
          case "SourcePort" -> sourcePort = in.uint16();
          case "Target" -> targetIp = SharedFields.ip(in);
          case "Port" -> targetPort = in.uint16();
          case "Watch" -> watch = in.bool();
          case "Nack" -> nack = in.bool();
          case "Payload" -> payload = in.bytes();
          case "Uptime" -> uptimeMillis = in.uint(Long.MAX_VALUE);
          default -> in.skip();
        }
      }
    }

    Ping ping() throws WireFormatException {
      PeerAddress target = SharedFields.source(targetIp, targetPort);
      return new Ping(seqNo, node, sourceNode, source(), target, watch);
    }

    IndirectPing indirectPing() throws WireFormatException {
      PeerAddress target = SharedFields.address(targetIp, targetPort);
      return new IndirectPing(seqNo, target, node, nack, sourceNode, source());
    }

    Ack ack() throws WireFormatException {
      return new Ack(seqNo, payload, source(), uptimeMillis);
    }

    private @Nullable PeerAddress source() throws WireFormatException {
      return SharedFields.source(sourceIp, sourcePort);
    }
  }

  // ---- member state ----

  private static void writeBody(MsgpackWriter out, Alive alive) {
    out.mapHeader(6);
    SharedFields.writeIp(out, "Addr", alive.address());
    out.string("Incarnation").uint64(alive.incarnation());
    out.string("Meta").bytes(alive.meta());
    out.string("Node").string(alive.node());
    out.string("Port").uint64(alive.address().port());
    SharedFields.writeVersions(out, alive.versions());
  }

  private static Alive readAlive(MsgpackReader in) throws WireFormatException {
    long incarnation = 0;
    String node = "";
    byte @Nullable [] ip = null;
    int port = 0;
    Bytes meta = Bytes.EMPTY;
    Versions versions = Versions.UNKNOWN;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "Incarnation" -> incarnation = in.uint32();
        case "Node" -> node = MemberNames.read(in);
        case "Addr" -> ip = SharedFields.ip(in);
        case "Port" -> port = in.uint16();
        case "Meta" -> meta = SharedFields.meta(in);
        case "Vsn" -> versions = SharedFields.versions(in);
        default -> in.skip();
      }
    }
    return new Alive(
        incarnation, MemberNames.required(node), SharedFields.address(ip, port), meta, versions);
  }

  private static void writeBody(MsgpackWriter out, Suspect suspect) {
    out.mapHeader(suspect.crash() ? 4 : 3);
    if (suspect.crash()) {
      out.string("Crash").bool(true);
    }
    writeSuspectOrDead(out, suspect.from(), suspect.incarnation(), suspect.node());
  }

  private static void writeBody(MsgpackWriter out, Dead dead) {
    out.mapHeader(3);
    writeSuspectOrDead(out, dead.from(), dead.incarnation(), dead.node());
  }

  private static void writeSuspectOrDead(
      MsgpackWriter out, String from, long incarnation, String node) {
    out.string("From").string(from);
    out.string("Incarnation").uint64(incarnation);
    out.string("Node").string(node);
  }

  private static Suspect readSuspect(MsgpackReader in) throws WireFormatException {
    long incarnation = 0;
    String node = "";
    String from = "";
    boolean crash = false;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "Incarnation" -> incarnation = in.uint32();
        case "Node" -> node = MemberNames.read(in);
        case "From" -> from = MemberNames.read(in);
        case "Crash" -> crash = in.bool();
        default -> in.skip();
      }
    }
    return new Suspect(incarnation, MemberNames.required(node), MemberNames.required(from), crash);
  }

  /** Reads a dead message, which has the same form as a suspect message. */
  private static Dead readDead(MsgpackReader in) throws WireFormatException {
    Suspect suspectOrDead = readSuspect(in);
    return new Dead(suspectOrDead.incarnation(), suspectOrDead.node(), suspectOrDead.from());
  }
}
