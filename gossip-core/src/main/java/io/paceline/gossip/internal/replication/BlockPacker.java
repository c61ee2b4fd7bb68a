package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.replication.CatalogMessage.Blocks;
import java.util.ArrayList;
import java.util.List;

/**
 * Packs log blocks into message bodies. A partial block may be split at record boundaries into
 * pieces that together cover its version range. Whole-log blocks and individual records cannot be
 * split, so a body that contains a single block may exceed the size limit.
 */
final class BlockPacker {
  /** The overhead of a message body. */
  static final int HEAD_BYTES = 16;

  private final boolean broadcast;
  private final int maxBytes;
  private final List<Bytes> bodies = new ArrayList<>();

  private List<LogBlock> open = new ArrayList<>();
  private int openBytes = HEAD_BYTES;

  private BlockPacker(boolean broadcast, int maxBytes) {
    this.broadcast = broadcast;
    this.maxBytes = maxBytes;
  }

  static List<Bytes> pack(List<LogBlock> blocks, boolean broadcast, int maxBytes) {
    BlockPacker packer = new BlockPacker(broadcast, maxBytes);
    for (LogBlock block : blocks) {
      packer.add(block);
    }
    packer.close();
    return packer.bodies;
  }

  /** Returns an upper bound for the encoded size of a block. */
  static long bytes(LogBlock block) {
    long bytes = CatalogCodec.headBytes(block);
    for (CatalogRecord record : block.records()) {
      bytes += CatalogCodec.recordBytes(record);
    }
    return bytes;
  }

  private void add(LogBlock block) {
    if (block.whole() || openBytes + bytes(block) <= maxBytes) {
      addUncut(block);
    } else {
      addInPieces(block);
    }
  }

  private void addUncut(LogBlock block) {
    long bytes = bytes(block);
    if (openBytes + bytes > maxBytes) {
      close();
    }
    open.add(block);
    openBytes += (int) bytes;
  }

  private void addInPieces(LogBlock block) {
    List<CatalogRecord> piece = new ArrayList<>();
    long from = block.from();
    long bytes = CatalogCodec.headBytes(block);
    for (CatalogRecord record : block.records()) {
      int more = CatalogCodec.recordBytes(record);
      if (!piece.isEmpty() && HEAD_BYTES + bytes + more > maxBytes) {
        long to = piece.getLast().version();
        addUncut(piece(block, from, to, piece));
        from = to;
        piece = new ArrayList<>();
        bytes = CatalogCodec.headBytes(block);
      }
      piece.add(record);
      bytes += more;
    }
    addUncut(piece(block, from, block.to(), piece));
  }

  private static LogBlock piece(LogBlock whole, long from, long to, List<CatalogRecord> records) {
    return new LogBlock(whole.owner(), whole.logId(), whole.floor(), from, to, false, records);
  }

  private void close() {
    if (!open.isEmpty()) {
      bodies.add(CatalogCodec.encode(new Blocks(open, broadcast)));
      open = new ArrayList<>();
      openBytes = HEAD_BYTES;
    }
  }
}
