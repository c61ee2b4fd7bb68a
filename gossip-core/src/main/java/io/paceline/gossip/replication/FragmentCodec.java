package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.replication.CatalogMessage.Fragment;
import io.paceline.gossip.replication.CatalogMessage.FragmentAck;
import io.paceline.gossip.wire.FieldNames;
import io.paceline.gossip.wire.MsgpackReader;
import io.paceline.gossip.wire.MsgpackWriter;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.gossip.wire.WireFormatException.Reason;

/** The fields of a {@link Fragment} and of its ack. */
final class FragmentCodec {
  private static final FieldNames FIELDS = FieldNames.of("s", "t", "i", "n", "d");

  private FragmentCodec() {}

  /** Bytes of a fragment beside its data, at most. */
  static int headBytes(String sender) {
    return Bytes.utf8(sender).size() + 48;
  }

  static void write(MsgpackWriter out, Fragment fragment) {
    out.mapHeader(5).string("s").string(fragment.sender());
    out.string("t").uint64(fragment.transfer());
    out.string("i").uint64(fragment.index());
    out.string("n").uint64(fragment.count());
    out.string("d").bytes(fragment.bytes());
  }

  static void write(MsgpackWriter out, FragmentAck ack) {
    out.mapHeader(3).string("s").string(ack.sender());
    out.string("t").uint64(ack.transfer());
    out.string("i").uint64(ack.next());
  }

  static CatalogMessage read(MsgpackReader in, int kind) throws WireFormatException {
    String sender = "";
    long transfer = 0;
    int index = 0;
    int count = 0;
    Bytes data = Bytes.EMPTY;
    for (int fields = in.mapHeader(); fields > 0; fields--) {
      switch (in.fieldName(FIELDS)) {
        case "s" -> sender = in.string();
        case "t" -> transfer = in.uint(CatalogLimits.NUMBER);
        case "i" -> index = (int) in.uint(CatalogLimits.TRANSFER_BYTES);
        case "n" -> count = (int) in.uint(CatalogLimits.TRANSFER_BYTES);
        case "d" -> data = in.bytes();
        default -> in.skip();
      }
    }
    if (kind == FragmentAck.KIND) {
      return new FragmentAck(sender, transfer, index);
    }
    if (index >= count || data.isEmpty()) {
      throw new WireFormatException(
          Reason.INVALID_VALUE,
          "fragment " + index + " of " + count + ", " + data.size() + " bytes");
    }
    return new Fragment(sender, transfer, index, count, data);
  }
}
