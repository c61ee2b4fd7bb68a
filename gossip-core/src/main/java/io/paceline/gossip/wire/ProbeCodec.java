package io.paceline.gossip.wire;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.Ack;
import io.paceline.gossip.message.IndirectPing;
import io.paceline.gossip.message.Nack;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.Ping;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** The bodies of the messages with which members probe each other. Keys are written in order. */
final class ProbeCodec {
  private static final FieldNames FIELDS =
      FieldNames.of(
          "Nack",
          "Node",
          "Payload",
          "Port",
          "SeqNo",
          "SourceAddr",
          "SourceNode",
          "SourcePort",
          "Target",
          "Uptime");

  private ProbeCodec() {}

  static void write(MsgpackWriter out, Ping ping) {
    PeerAddress target = ping.target();
    int fields = 2 + FieldWriter.sourceFields(ping.sourceNode(), ping.source());
    out.mapHeader(target == null ? fields : fields + 2);
    out.string("Node").string(ping.node());
    if (target != null) {
      out.string("Port").uint64(target.port());
    }
    out.string("SeqNo").uint64(ping.seqNo());
    FieldWriter.source(out, ping.sourceNode(), ping.source());
    if (target != null) {
      FieldWriter.ip(out, "Target", target);
    }
  }

  static Ping readPing(MsgpackReader in) throws WireFormatException {
    long seqNo = 0;
    String node = "";
    String sourceNode = "";
    @Nullable InetAddress sourceIp = null;
    int sourcePort = 0;
    @Nullable InetAddress targetIp = null;
    int targetPort = 0;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName(FIELDS)) {
        case "SeqNo" -> seqNo = in.uint32();
        case "Node" -> node = MemberNames.readOptional(in);
        case "SourceNode" -> sourceNode = MemberNames.readOptional(in);
        case "SourceAddr" -> sourceIp = FieldReader.ip(in);
        case "SourcePort" -> sourcePort = in.uint16();
        case "Target" -> targetIp = FieldReader.ip(in);
        case "Port" -> targetPort = in.uint16();
        default -> in.skip();
      }
    }
    return new Ping(
        seqNo,
        node,
        sourceNode,
        FieldReader.source(sourceIp, sourcePort),
        FieldReader.source(targetIp, targetPort));
  }

  static void write(MsgpackWriter out, IndirectPing ping) {
    out.mapHeader(5 + FieldWriter.sourceFields(ping.sourceNode(), ping.source()));
    out.string("Nack").bool(ping.nack());
    out.string("Node").string(ping.node());
    out.string("Port").uint64(ping.target().port());
    out.string("SeqNo").uint64(ping.seqNo());
    FieldWriter.source(out, ping.sourceNode(), ping.source());
    FieldWriter.ip(out, "Target", ping.target());
  }

  static IndirectPing readIndirectPing(MsgpackReader in) throws WireFormatException {
    long seqNo = 0;
    String node = "";
    boolean nack = false;
    @Nullable InetAddress targetIp = null;
    int targetPort = 0;
    String sourceNode = "";
    @Nullable InetAddress sourceIp = null;
    int sourcePort = 0;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName(FIELDS)) {
        case "SeqNo" -> seqNo = in.uint32();
        case "Node" -> node = MemberNames.readOptional(in);
        case "Nack" -> nack = in.bool();
        case "Target" -> targetIp = FieldReader.ip(in);
        case "Port" -> targetPort = in.uint16();
        case "SourceNode" -> sourceNode = MemberNames.readOptional(in);
        case "SourceAddr" -> sourceIp = FieldReader.ip(in);
        case "SourcePort" -> sourcePort = in.uint16();
        default -> in.skip();
      }
    }
    return new IndirectPing(
        seqNo,
        FieldReader.address(targetIp, targetPort),
        node,
        nack,
        sourceNode,
        FieldReader.source(sourceIp, sourcePort));
  }

  static void write(MsgpackWriter out, Ack ack) {
    boolean timed = ack.uptimeMillis() > 0;
    out.mapHeader(2 + FieldWriter.sourceFields("", ack.seen()) + (timed ? 1 : 0));
    out.string("Payload").bytesOrNil(ack.payload());
    out.string("SeqNo").uint64(ack.seqNo());
    FieldWriter.source(out, "", ack.seen());
    if (timed) {
      out.string("Uptime").uint64(ack.uptimeMillis());
    }
  }

  static Ack readAck(MsgpackReader in) throws WireFormatException {
    long seqNo = 0;
    Bytes payload = Bytes.EMPTY;
    @Nullable InetAddress seenIp = null;
    int seenPort = 0;
    long uptimeMillis = 0;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName(FIELDS)) {
        case "SeqNo" -> seqNo = in.uint32();
        case "Payload" -> payload = in.bytes();
        case "SourceAddr" -> seenIp = FieldReader.ip(in);
        case "SourcePort" -> seenPort = in.uint16();
        case "Uptime" -> uptimeMillis = in.uint(Long.MAX_VALUE);
        default -> in.skip();
      }
    }
    return new Ack(seqNo, payload, FieldReader.source(seenIp, seenPort), uptimeMillis);
  }

  static void write(MsgpackWriter out, Nack nack) {
    out.mapHeader(1);
    out.string("SeqNo").uint64(nack.seqNo());
  }

  static Nack readNack(MsgpackReader in) throws WireFormatException {
    long seqNo = 0;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName(FIELDS)) {
        case "SeqNo" -> seqNo = in.uint32();
        default -> in.skip();
      }
    }
    return new Nack(seqNo);
  }
}
