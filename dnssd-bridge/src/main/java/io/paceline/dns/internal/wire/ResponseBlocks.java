package io.paceline.dns.internal.wire;

import java.util.List;

/**
 * A response's records, pre-encoded as blocks that can still be reordered or dropped. {@link
 * ResponseEncoder} creates the blocks and {@link ResponseWriter} appends them to the question.
 * Immutable.
 *
 * <p>A block is either a single answer or authority record, or a whole RRset from the additional
 * section. Names are compressed only against the question, which is at the same position in every
 * message, so a block is valid at any offset. The exception is an additional RRset's owner name,
 * which usually points to an earlier record's target. These pointers are patched once the final
 * offsets are known.
 *
 * <p>All block metadata is packed into one array. Separate objects would add a CPU cache miss per
 * block, and such misses dominate the cost when thousands of responses are cached.
 */
public final class ResponseBlocks {
  /**
   * A block that is being encoded.
   *
   * @param start the block's byte offset
   * @param records the number of records in the block
   * @param owner the name that its unpatched compression pointers refer to
   * @param open the offsets of those pointers within the block
   */
  record Block(int start, int records, Owner owner, List<Integer> open) {}

  /**
   * The location of an owner name that other blocks refer to by compression pointer.
   *
   * @param block the block that contains the name
   * @param offset the name's offset within that block
   * @param length the name's encoded length
   */
  record Owner(int block, int offset, int length) {
    /** Marks a block whose records already contain their owner name and need no patching. */
    static final Owner SPELLED = new Owner(0, 0, 0);
  }

  // The fields of each block's entry in the index.
  private static final int START = 0;
  private static final int RECORDS = 1;
  private static final int OWNER_BLOCK = 2;
  private static final int OWNER_OFFSET = 3;
  private static final int OWNER_LENGTH = 4;
  private static final int FIRST_OPEN = 5;
  private static final int FIELDS = 6;

  /**
   * The length of the question that the blocks are compressed against, including type and class.
   */
  final int questionBytes;

  /** The encoded blocks, concatenated. */
  final byte[] bytes;

  /**
   * The number of CNAME blocks. They always come first, regardless of how the answers are shuffled.
   */
  final int aliases;

  /** The number of answer blocks, which follow the aliases. */
  final int answers;

  /** The number of authority blocks, which follow the answers. */
  final int authorities;

  /**
   * The additional blocks, grouped into phases. Each phase maps an answer to a block, or to -1 if
   * it has none. The phases are written one after another, each in answer order.
   */
  final int[][] phases;

  /** Additional blocks that don't belong to any answer. They are written last. */
  final int[] loose;

  /** The offset of the SOA serial (the catalog's version), or -1 if there is no SOA record. */
  final int serialAt;

  /**
   * The packed metadata. Holds one entry per block, then a sentinel entry, then the offsets of all
   * unpatched pointers.
   */
  private final int[] index;

  ResponseBlocks(
      int questionBytes,
      byte[] bytes,
      List<Block> blocks,
      int aliases,
      int answers,
      int authorities,
      int[][] phases,
      int[] loose,
      int serialAt) {
    this.questionBytes = questionBytes;
    this.bytes = bytes;
    this.aliases = aliases;
    this.answers = answers;
    this.authorities = authorities;
    this.phases = phases;
    this.loose = loose;
    this.serialAt = serialAt;
    this.index = index(blocks, bytes.length);
  }

  private static int[] index(List<Block> blocks, int end) {
    int open = (blocks.size() + 1) * FIELDS;
    int[] index = new int[open + blocks.stream().mapToInt(block -> block.open().size()).sum()];
    int at = 0;
    for (Block block : blocks) {
      index[at + START] = block.start();
      index[at + RECORDS] = block.records();
      index[at + OWNER_BLOCK] = block.owner().block();
      index[at + OWNER_OFFSET] = block.owner().offset();
      index[at + OWNER_LENGTH] = block.owner().length();
      index[at + FIRST_OPEN] = open;
      for (int each : block.open()) {
        index[open++] = each;
      }
      at += FIELDS;
    }
    index[at + START] = end;
    index[at + FIRST_OPEN] = open;
    return index;
  }

  int count() {
    return index[FIRST_OPEN] / FIELDS - 1;
  }

  /** Returns the offset where the given block starts and the previous block ends. */
  int start(int block) {
    return index[block * FIELDS + START];
  }

  /** Returns the number of records in a block. */
  int records(int block) {
    return index[block * FIELDS + RECORDS];
  }

  /** Returns the block containing the name that a block's unpatched pointers refer to. */
  int ownerBlock(int block) {
    return index[block * FIELDS + OWNER_BLOCK];
  }

  /** Returns the offset of the owner name within the {@link #ownerBlock}. */
  int ownerOffset(int block) {
    return index[block * FIELDS + OWNER_OFFSET];
  }

  /** Returns the length of the owner name within the {@link #ownerBlock}. */
  int ownerLength(int block) {
    return index[block * FIELDS + OWNER_LENGTH];
  }

  /**
   * Returns the index of the given block's first unpatched pointer. The previous block's pointers
   * end at this index.
   */
  int firstOpen(int block) {
    return index[block * FIELDS + FIRST_OPEN];
  }

  /** Returns the offset of an unpatched pointer within its block. */
  int openAt(int open) {
    return index[open];
  }

  /** Returns the number of additional records in an untruncated response. */
  int additionalRecords() {
    int sum = 0;
    for (int[] phase : phases) {
      for (int block : phase) {
        sum += block < 0 ? 0 : records(block);
      }
    }
    for (int block : loose) {
      sum += records(block);
    }
    return sum;
  }

  /** Returns the total length of the answer and authority sections. */
  int answerBytes() {
    return start(aliases + answers + authorities);
  }

  /** Returns the length of all sections, or an upper bound if some names cannot be compressed. */
  int sectionBytes() {
    int bytes = answerBytes();
    int spelled = 0;
    for (int[] phase : phases) {
      for (int block : phase) {
        bytes += block < 0 ? 0 : length(block);
        spelled += block < 0 ? 0 : uncompressedBytes(block);
      }
    }
    for (int block : loose) {
      bytes += length(block);
      spelled += uncompressedBytes(block);
    }
    return bytes > ResponseWriter.POINTER_MAX - DnsQuery.HEADER_BYTES - questionBytes
        ? bytes + spelled
        : bytes;
  }

  int length(int block) {
    return start(block + 1) - start(block);
  }

  private int uncompressedBytes(int block) {
    return (firstOpen(block + 1) - firstOpen(block)) * (ownerLength(block) - 2);
  }

  /** Returns the approximate heap size. */
  int memoryBytes() {
    return 100 + bytes.length + 4 * (index.length + answers * phases.length + loose.length);
  }
}
