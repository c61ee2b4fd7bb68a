package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.ConflictResponse;
import io.paceline.gossip.internal.message.Versions;
import java.util.Map;
import java.util.Optional;

/**
 * Decodes name conflict responses the way a Serf agent does. Paceline only sends these responses,
 * so it has no decoder of its own.
 */
public final class ConflictResponses {
  private ConflictResponses() {}

  public static Optional<ConflictResponse> decode(Bytes payload) throws WireFormatException {
    MsgpackReader in = SerfCodec.after(SerfCodec.CONFLICT_RESPONSE, payload);
    return in.tryNil() ? Optional.empty() : Optional.of(readMember(in));
  }

  private static ConflictResponse readMember(MsgpackReader in) throws WireFormatException {
    String name = "";
    byte[] ip = null;
    int port = 0;
    Map<String, String> tags = Map.of();
    int status = 0;
    int[] versions = new int[6]; // in Versions constructor order
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "Name" -> name = MemberNames.read(in);
        case "Addr" -> ip = SharedFields.ip(in);
        case "Port" -> port = in.uint16();
        case "Tags" -> tags = in.stringMap();
        case "Status" -> status = in.uint8();
        case "ProtocolMin" -> versions[0] = in.uint8();
        case "ProtocolMax" -> versions[1] = in.uint8();
        case "ProtocolCur" -> versions[2] = in.uint8();
        case "DelegateMin" -> versions[3] = in.uint8();
        case "DelegateMax" -> versions[4] = in.uint8();
        case "DelegateCur" -> versions[5] = in.uint8();
        default -> in.skip();
      }
    }
    return new ConflictResponse(
        MemberNames.required(name),
        SharedFields.address(ip, port),
        tags,
        status,
        new Versions(versions[0], versions[1], versions[2], versions[3], versions[4], versions[5]));
  }
}
