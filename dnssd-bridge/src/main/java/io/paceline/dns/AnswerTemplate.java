package io.paceline.dns;

import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * An encoded response that {@link AnswerWriter} appends to a question. Immutable and shared by all
 * event loops.
 *
 * <p>With thousands of cached responses, CPU cache misses are the main cost. Data needed for every
 * query is therefore here, in one array; the rest is in {@link #blocks}.
 */
class AnswerTemplate {
  /** Shared by all responses, so it stays in the CPU cache. */
  private static final long[] EQUALS = {};

  /** The response code. */
  final int rcode;

  /** Whether the name lies in one of our zones. */
  final boolean authoritative;

  /** The extended error for EDNS clients (RFC 8914); -1 for none. */
  final int extendedError;

  /** How many records each section has where there is room for all; aliases are not counted. */
  final int answers;

  /** The aliases before the answers. */
  final int aliases;

  /** How many answers a response may have. */
  final int limit;

  /** The total length of the answer and authority sections. */
  final int answerBytes;

  /** How long all sections are together, at most. */
  final int sectionBytes;

  final int authorities;
  final int additionals;

  /** The cumulative weights of the answer records; empty if all weights are equal. */
  final long[] cumulativeWeights;

  /**
   * For small responses, the complete sections in every order, precomputed by {@link AnswerWriter}.
   * They follow a subclass's prefix.
   */
  final byte[] arrangements;

  final int arrangementsAt;

  /** How long each of them is; 0 if there are none. */
  final int arrangementBytes;

  /** The records, for any other order or size. */
  final AnswerBlocks blocks;

  AnswerTemplate(Answer answer, AnswerBlocks blocks) {
    this(answer, blocks, new byte[0]);
  }

  /**
   * Stores a prefix before the arrangements.
   *
   * @param before data that is always read together with them
   */
  AnswerTemplate(Answer answer, AnswerBlocks blocks, byte[] before) {
    this.rcode = answer.rcode();
    this.authoritative = answer.authoritative();
    this.extendedError = answer.extendedError();
    this.answers = blocks.answers;
    this.aliases = blocks.aliases;
    this.limit = answer.limit();
    this.answerBytes = blocks.answerBytes();
    this.sectionBytes = blocks.sectionBytes();
    this.authorities = blocks.authorities;
    this.additionals = blocks.additionalRecords();
    this.cumulativeWeights = answer.weights().isEmpty() ? EQUALS : sums(answer.weights());
    this.blocks = blocks;
    byte[] arranged = AnswerWriter.arrangements(blocks);
    this.arrangements = Arrays.copyOf(before, before.length + arranged.length);
    System.arraycopy(arranged, 0, arrangements, before.length, arranged.length);
    this.arrangementsAt = before.length;
    this.arrangementBytes = arranged.length / AnswerWriter.orders(answers);
  }

  private static long[] sums(List<Integer> weights) {
    long[] sums = weights.stream().mapToLong(Integer::longValue).toArray();
    Arrays.parallelPrefix(sums, Long::sum);
    return sums;
  }

  /** The answer that comes first: drawn by weight. There is one at least. */
  int first(RandomGenerator random) {
    if (cumulativeWeights.length == 0) {
      return answers > 1 ? random.nextInt(answers) : 0;
    }
    return at(random.nextLong(cumulativeWeights[answers - 1]));
  }

  /** The answer at a point between 0 (inclusive) and 1, where all lie in a row by their weights. */
  int at(double point) {
    return cumulativeWeights.length == 0
        ? (int) (point * answers)
        : at((long) (point * cumulativeWeights[answers - 1]));
  }

  private int at(long point) {
    int found = Arrays.binarySearch(cumulativeWeights, point + 1);
    return found < 0 ? -found - 1 : firstOf(found);
  }

  /** Those of weight 0 have the same sum as the one before them, and are never drawn. */
  private int firstOf(int found) {
    int at = found;
    while (at > 0 && cumulativeWeights[at - 1] == cumulativeWeights[found]) {
      at--;
    }
    return at;
  }

  /** How many answers have a weight above 0: these come before the others. All, if none has. */
  int weighty() {
    return cumulativeWeights.length == 0 ? answers : firstOf(answers - 1) + 1;
  }

  /**
   * One of a part of the answers, drawn by weight.
   *
   * @param from the first of the part; behind the last answer with a weight follows the first one
   * @param count how many belong to the part; at least 1
   * @return how many of the part stand before it
   */
  int drawn(int from, int count, RandomGenerator random) {
    if (cumulativeWeights.length == 0) {
      return random.nextInt(count);
    }
    int weighty = weighty();
    long total = cumulativeWeights[answers - 1];
    long before = from == 0 ? 0 : cumulativeWeights[from - 1];
    int last = from + Math.min(count, weighty) - 1;
    long end = last < weighty ? cumulativeWeights[last] : total + cumulativeWeights[last - weighty];
    return (at((before + random.nextLong(end - before)) % total) - from + weighty) % weighty;
  }

  /** The approximate heap size. */
  int memoryBytes() {
    return 100 + arrangements.length + 8 * cumulativeWeights.length + blocks.memoryBytes();
  }
}
