package io.paceline.dns.internal.wire;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Appends the sections of a {@link ResponseTemplate} to a question, within a size limit. If space
 * runs out, additional records are dropped first, without setting TC; only then is the answer
 * section truncated (RFC 2181 section 9). Confined to one event loop. Does not allocate once its
 * buffers have grown to fit the largest response.
 *
 * <p>Records are shuffled for each response. The first is picked at random by weight, and the rest
 * follow at a stride that is coprime to the record count. This visits each record once and needs
 * only two random numbers.
 *
 * <p>If the records do not all fit, each client gets a stable subset starting at its {@code
 * SubsetOffset}, and only the order varies. This matters for clients such as HAProxy, which removes
 * any server that is missing from a response.
 */
public final class ResponseWriter {
  private static final int POINTER = 0xc000;
  static final int POINTER_MAX = 0x3fff;

  /**
   * Candidate strides for shuffling. Each is a prime larger than any record count, so it is always
   * coprime to the count.
   */
  private static final int[] STEPS = {
    1_000_003, 1_000_033, 1_000_037, 1_000_039, 1_000_081, 1_000_099, 1_000_117, 1_000_121
  };

  private static final int ARRANGEMENTS_BYTES_MAX = 2_048;
  private static final byte[] NO_ARRANGEMENTS = {};

  private final RandomGenerator random;
  private int[] offsets = new int[64];

  /**
   * A copy of the current response's blocks. A sequential copy runs at memory bandwidth; reading
   * the blocks in shuffled order would cause one CPU cache miss per block.
   */
  private byte[] copy = new byte[512];

  /**
   * The array to read blocks from. This is {@link #copy}, or the original array if the response
   * needs only a few blocks.
   */
  private byte[] source = copy;

  /**
   * The index of the first answer in this client's subset. Answers at index {@link #weighted} or
   * later have zero weight.
   */
  private int from;

  private int weighted;

  private int answers;
  private int authorities;
  private int additionals;
  private boolean truncated;

  public ResponseWriter(RandomGenerator random) {
    this.random = random;
  }

  /**
   * Appends the sections if all answers fit in one response. Additional records that don't fit are
   * omitted.
   *
   * @param out holds a header and a question
   * @param start the offset of the header. Offsets within the message are relative to this position
   * @param bytesMax the size limit for the header, question and sections
   * @param answersMax the maximum number of answers
   * @param serial the serial number for the SOA record, if there is one
   * @return whether the answers fit; if not, nothing is written
   */
  public boolean write(
      ResponseTemplate template,
      WireBuffer out,
      int start,
      int bytesMax,
      int answersMax,
      int serial) {
    int count = template.answers;
    int end = start + bytesMax;
    if (count > answersMax || out.size() + template.answerBytes > end) {
      return false;
    }
    int first = count == 0 ? 0 : template.first(random);
    int step = count > 2 ? step(random.nextInt(STEPS.length), count) : 1;
    boolean all = out.size() + template.sectionBytes <= end;
    int whole = template.arrangementBytes;
    if (whole > 0 && all) {
      int at = template.arrangementsAt + whole * order(first, step, count);
      out.write(template.arrangements, at, whole);
      answers = template.aliases + count;
      authorities = template.authorities;
      additionals = template.additionals;
      truncated = false;
      return true;
    }
    ResponseBlocks blocks = template.blocks;
    from = 0;
    weighted = count;
    arrange(blocks, out, start, end, count, first, step);
    // If some additional records don't fit, use a fixed order so the same ones are always omitted.
    writeAdditionals(blocks, out, start, end, count, all ? first : 0, all ? step : 1);
    writeSerial(blocks, out, start, serial);
    return true;
  }

  /**
   * Writes as many answers as fit in one response.
   *
   * @param subsetOffset the start of this client's subset; see {@code SubsetOffset}
   */
  public void writeSubset(
      ResponseTemplate template,
      WireBuffer out,
      int start,
      int bytesMax,
      int answersMax,
      double subsetOffset,
      int serial) {
    ResponseBlocks blocks = template.blocks;
    int wanted = Math.min(template.answers, answersMax);
    from = template.answers == 0 ? 0 : template.at(subsetOffset);
    weighted = template.weighted();
    int kept = fitting(blocks, start + bytesMax - out.size(), wanted);
    int first = kept == 0 ? 0 : template.drawn(from, kept, random);
    int step = kept > 2 ? step(random.nextInt(STEPS.length), kept) : 1;
    arrange(blocks, out, start, start + bytesMax, kept, first, step);
    truncated |= kept < wanted;
    if (!truncated) {
      writeAdditionals(blocks, out, start, start + bytesMax, kept, 0, 1);
    }
    writeSerial(blocks, out, start, serial);
  }

  /**
   * Returns how many answers fit after reserving space for the aliases and the authority section.
   */
  private int fitting(ResponseBlocks blocks, int room, int wanted) {
    int answersEnd = blocks.aliases + blocks.answers;
    int left = room - blocks.start(blocks.aliases);
    left -= blocks.start(answersEnd + blocks.authorities) - blocks.start(answersEnd);
    for (int i = 0; i < wanted; i++) {
      left -= blocks.length(block(blocks, i));
      if (left < 0) {
        return i;
      }
    }
    return wanted;
  }

  /** Returns the answer at a position in the client's subset. Zero-weight answers come last. */
  private int answerAt(int position) {
    if (position >= weighted) {
      return position;
    }
    int answer = from + position;
    return answer < weighted ? answer : answer - weighted;
  }

  private int block(ResponseBlocks blocks, int position) {
    return blocks.aliases + answerAt(position);
  }

  /**
   * Precomputes every possible ordering of the sections, so that a response can be written with a
   * single copy. Most responses are short enough for this. The orderings all have the same length
   * and are returned concatenated. Returns an empty array if they would take too much memory or an
   * SOA serial must be patched.
   */
  static byte[] arrangements(ResponseBlocks blocks) {
    int count = blocks.answers;
    if (count == 0
        || blocks.serialAt >= 0
        || (long) orders(count) * blocks.bytes.length > ARRANGEMENTS_BYTES_MAX) {
      return NO_ARRANGEMENTS;
    }
    var writer = new ResponseWriter(new SplittableRandom());
    writer.weighted = count;
    int begin = DnsQuery.HEADER_BYTES + blocks.questionBytes;
    var out = new WireBuffer(begin + blocks.bytes.length);
    byte[] made = NO_ARRANGEMENTS;
    for (int first = 0; first < count; first++) {
      for (int each = 0; each < STEPS.length; each++) {
        int step = step(each, count);
        out.truncate(0);
        out.reserve(begin);
        writer.arrange(blocks, out, 0, Integer.MAX_VALUE, count, first, step);
        writer.writeAdditionals(blocks, out, 0, Integer.MAX_VALUE, count, first, step);
        int length = out.size() - begin;
        if (made.length == 0) {
          made = new byte[orders(count) * length];
        }
        System.arraycopy(out.array(), begin, made, length * order(first, step, count), length);
      }
    }
    return made;
  }

  private static int step(int index, int count) {
    return count > 2 ? STEPS[index] % count : 1;
  }

  /** Returns the maximum number of orderings: one per combination of first answer and stride. */
  static int orders(int count) {
    return Math.max(1, count) * Math.max(1, count - 1);
  }

  private static int order(int first, int step, int count) {
    return first * Math.max(1, count - 1) + step - 1;
  }

  private void arrange(
      ResponseBlocks blocks, WireBuffer out, int start, int end, int count, int first, int step) {
    answers = 0;
    authorities = 0;
    additionals = 0;
    source = 2 * count < blocks.answers ? blocks.bytes : copyOf(blocks.bytes);
    if (offsets.length < blocks.count()) {
      offsets = new int[blocks.count()];
    }
    truncated =
        !writeAnswers(blocks, out, start, end, count, first, step)
            || !writeAuthorities(blocks, out, start, end);
  }

  private byte[] copyOf(byte[] bytes) {
    if (copy.length < bytes.length) {
      copy = new byte[bytes.length];
    }
    System.arraycopy(bytes, 0, copy, 0, bytes.length);
    return copy;
  }

  public int answers() {
    return answers;
  }

  public int authorities() {
    return authorities;
  }

  public int additionals() {
    return additionals;
  }

  public boolean isTruncated() {
    return truncated;
  }

  private boolean writeAnswers(
      ResponseBlocks blocks, WireBuffer out, int start, int end, int count, int first, int step) {
    for (int alias = 0; alias < blocks.aliases; alias++) {
      if (!append(blocks, alias, out, start, end)) {
        return false;
      }
      answers++;
    }
    int i = first;
    for (int n = 0; n < count; n++) {
      if (!append(blocks, block(blocks, i), out, start, end)) {
        return false;
      }
      answers++;
      i = next(i, step, count);
    }
    return true;
  }

  private static int next(int i, int step, int count) {
    int next = i + step;
    return next < count ? next : next - count;
  }

  private boolean writeAuthorities(ResponseBlocks blocks, WireBuffer out, int start, int end) {
    while (authorities < blocks.authorities) {
      int block = blocks.aliases + blocks.answers + authorities;
      if (!append(blocks, block, out, start, end)) {
        return false;
      }
      authorities++;
    }
    return true;
  }

  private void writeAdditionals(
      ResponseBlocks blocks, WireBuffer out, int start, int end, int count, int first, int step) {
    for (int p = 0; p < blocks.phases.length; p++) {
      int[] phase = blocks.phases[p];
      int i = first;
      for (int n = 0; n < count; n++) {
        int block = phase[answerAt(i)];
        if (block >= 0 && !writeAdditional(blocks, block, out, start, end)) {
          return;
        }
        i = next(i, step, count);
      }
    }
    for (int block : blocks.loose) {
      if (!writeAdditional(blocks, block, out, start, end)) {
        return;
      }
    }
  }

  private boolean writeAdditional(
      ResponseBlocks blocks, int block, WireBuffer out, int start, int end) {
    if (!append(blocks, block, out, start, end)) {
      return false;
    }
    additionals += blocks.records(block);
    return true;
  }

  /** Copies a block, if there is room for it. */
  private boolean append(ResponseBlocks blocks, int block, WireBuffer out, int start, int end) {
    int from = blocks.start(block);
    int length = blocks.start(block + 1) - from;
    int at = out.size();
    if (at + length > end) {
      return false;
    }
    offsets[block] = at - start;
    int open = blocks.firstOpen(block);
    int openEnd = blocks.firstOpen(block + 1);
    int pointer =
        open == openEnd ? 0 : offsets[blocks.ownerBlock(block)] + blocks.ownerOffset(block);
    if (pointer > POINTER_MAX) {
      return appendUncompressed(blocks, block, out, end);
    }
    out.write(source, from, length);
    for (; open < openEnd; open++) {
      out.setU16(at + blocks.openAt(open), POINTER | pointer);
    }
    return true;
  }

  /**
   * Copies a block with its owner name written out, for when the name's offset is too large for a
   * compression pointer.
   */
  private boolean appendUncompressed(ResponseBlocks blocks, int block, WireBuffer out, int end) {
    int mark = out.size();
    byte[] bytes = blocks.bytes;
    int from = blocks.start(block);
    int name = blocks.start(blocks.ownerBlock(block)) + blocks.ownerOffset(block);
    int done = 0;
    for (int open = blocks.firstOpen(block); open < blocks.firstOpen(block + 1); open++) {
      int at = blocks.openAt(open);
      out.write(bytes, from + done, at - done);
      out.write(bytes, name, blocks.ownerLength(block));
      done = at + 2;
    }
    out.write(bytes, from + done, blocks.start(block + 1) - from - done);
    boolean fits = out.size() <= end;
    if (!fits) {
      out.truncate(mark);
    }
    return fits;
  }

  /** Patches the SOA serial, which is in the answer or the authority section. */
  private void writeSerial(ResponseBlocks blocks, WireBuffer out, int start, int serial) {
    if (blocks.serialAt < 0 || truncated) {
      return;
    }
    int block = 0;
    while (blocks.start(block + 1) <= blocks.serialAt) {
      block++;
    }
    out.setU32(start + offsets[block] + blocks.serialAt - blocks.start(block), serial);
  }
}
