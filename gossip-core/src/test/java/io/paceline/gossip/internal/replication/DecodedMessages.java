package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.replication.CatalogMessage.Blocks;
import io.paceline.gossip.internal.wire.WireFormatException;
import org.jspecify.annotations.Nullable;

/**
 * Decodes messages along with their records, as a member does when it sees the records for the
 * first time. The codec itself leaves records encoded.
 */
final class DecodedMessages {
  private DecodedMessages() {}

  static @Nullable CatalogMessage withRecords(Bytes body) throws WireFormatException {
    CatalogMessage message = CatalogCodec.decode(body);
    return message instanceof Blocks all
        ? new Blocks(
            all.blocks().stream().map(DecodedMessages::withRecords).toList(), all.broadcast())
        : message;
  }

  private static LogBlock withRecords(LogBlock block) {
    return new LogBlock(
        block.owner(),
        block.logId(),
        block.floor(),
        block.from(),
        block.to(),
        block.whole(),
        block.records().stream().map(record -> record.decoded(block.owner())).toList());
  }
}
