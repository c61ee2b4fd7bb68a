package io.paceline.gossip.replication;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Buffers broadcasts from owners that are not yet known as members. A new member's first
 * registration may overtake its join broadcast, and would otherwise have to wait for a digest. At
 * the limit, the oldest owner is evicted.
 */
final class EarlyBlocks {
  private final Map<String, List<LogBlock>> byOwner = new LinkedHashMap<>();
  private int count;
  private long bytes;

  void add(LogBlock block) {
    if (BlockPacker.bytes(block) > CatalogLimits.EARLY_BYTES) {
      return;
    }
    byOwner.computeIfAbsent(block.owner(), owner -> new ArrayList<>()).add(block);
    count++;
    bytes += BlockPacker.bytes(block);
    while (count > CatalogLimits.EARLY_BLOCKS || bytes > CatalogLimits.EARLY_BYTES) {
      take(byOwner.keySet().iterator().next());
    }
  }

  /** Removes and returns the buffered blocks of an owner. */
  List<LogBlock> take(String owner) {
    List<LogBlock> blocks = byOwner.remove(owner);
    if (blocks == null) {
      return List.of();
    }
    count -= blocks.size();
    for (LogBlock block : blocks) {
      bytes -= BlockPacker.bytes(block);
    }
    return blocks;
  }
}
