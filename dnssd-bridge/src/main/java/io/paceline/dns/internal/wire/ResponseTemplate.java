package io.paceline.dns.internal.wire;

import io.paceline.catalog.Freshness;
import io.paceline.dns.internal.records.DnsResponse;
import io.paceline.dns.internal.records.ExtendedError;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An encoded response that {@link ResponseWriter} appends to a question. Immutable and shared by
 * all event loops.
 *
 * <p>CPU cache misses dominate the cost when thousands of responses are cached, so the data that
 * every query needs is stored here in a single array. The rest is in {@link #blocks}.
 */
public class ResponseTemplate {
  /**
   * A sentinel meaning that all weights are equal. Shared by all responses so that it stays in the
   * CPU cache.
   */
  private static final long[] EQUALS = {};

  /** The response code. */
  public final int rcode;

  /** Whether the name is in one of our zones. */
  public final boolean authoritative;

  /** The extended error for EDNS clients (RFC 8914), or null if there is none. */
  public final @Nullable ExtendedError extendedError;

  /** The freshness of the underlying catalog data. */
  public final Freshness freshness;

  /** The number of answers in an untruncated response, excluding aliases. */
  final int answers;

  /** The number of CNAME records that precede the answers. */
  final int aliases;

  /** The maximum number of answers per response. */
  public final int limit;

  /** The total length of the answer and authority sections. */
  final int answerBytes;

  /** An upper bound for the total length of all sections. */
  public final int sectionBytes;

  final int authorities;
  final int additionals;

  /** The cumulative weights of the answer records; empty if all weights are equal. */
  final long[] cumulativeWeights;

  /**
   * An optional prefix supplied by a subclass, followed by every ordering of the sections as
   * precomputed by {@link ResponseWriter}. Orderings are only precomputed for small responses.
   */
  public final byte[] arrangements;

  final int arrangementsAt;

  /** The length of each precomputed ordering, or 0 if there are none. */
  final int arrangementBytes;

  /** The encoded records, used when no precomputed ordering applies. */
  final ResponseBlocks blocks;

  public ResponseTemplate(DnsResponse response, ResponseBlocks blocks) {
    this(response, blocks, new byte[0]);
  }

  /**
   * Creates a template that stores a prefix ahead of the precomputed orderings.
   *
   * @param before data that is always read together with the orderings
   */
  public ResponseTemplate(DnsResponse response, ResponseBlocks blocks, byte[] before) {
    this.rcode = response.rcode();
    this.authoritative = response.authoritative();
    this.extendedError = response.extendedError();
    this.freshness = response.freshness();
    this.answers = blocks.answers;
    this.aliases = blocks.aliases;
    this.limit = response.limit();
    this.answerBytes = blocks.answerBytes();
    this.sectionBytes = blocks.sectionBytes();
    this.authorities = blocks.authorities;
    this.additionals = blocks.additionalRecords();
    this.cumulativeWeights = response.weights().isEmpty() ? EQUALS : sums(response.weights());
    this.blocks = blocks;
    byte[] arranged = ResponseWriter.arrangements(blocks);
    this.arrangements = Arrays.copyOf(before, before.length + arranged.length);
    System.arraycopy(arranged, 0, arrangements, before.length, arranged.length);
    this.arrangementsAt = before.length;
    this.arrangementBytes = arranged.length / ResponseWriter.orders(answers);
  }

  private static long[] sums(List<Integer> weights) {
    long[] sums = weights.stream().mapToLong(Integer::longValue).toArray();
    Arrays.parallelPrefix(sums, Long::sum);
    return sums;
  }

  /** Picks the first answer by weighted random selection. Requires at least one answer. */
  int first(RandomGenerator random) {
    if (cumulativeWeights.length == 0) {
      return answers > 1 ? random.nextInt(answers) : 0;
    }
    return at(random.nextLong(cumulativeWeights[answers - 1]));
  }

  /** Maps a point in the range [0, 1) to an answer, in proportion to the answers' weights. */
  int at(double point) {
    return cumulativeWeights.length == 0
        ? (int) (point * answers)
        : at((long) (point * cumulativeWeights[answers - 1]));
  }

  private int at(long point) {
    int found = Arrays.binarySearch(cumulativeWeights, point + 1);
    return found < 0 ? -found - 1 : firstOf(found);
  }

  /**
   * Returns the first answer with the same cumulative weight as the given one. Any later matches
   * have zero weight and must not be picked.
   */
  private int firstOf(int found) {
    int at = found;
    while (at > 0 && cumulativeWeights[at - 1] == cumulativeWeights[found]) {
      at--;
    }
    return at;
  }

  /**
   * Returns the number of answers with a positive weight, or the total number of answers if all
   * weights are 0. Answers with a positive weight are sorted first.
   */
  int weighted() {
    return cumulativeWeights.length == 0 ? answers : firstOf(answers - 1) + 1;
  }

  /**
   * Picks an answer from a subset by weighted random selection.
   *
   * @param from the index where the subset starts. The subset wraps around after the last answer
   *     with a positive weight
   * @param count the subset size; at least 1
   * @return the answer's position in the subset
   */
  int drawn(int from, int count, RandomGenerator random) {
    if (cumulativeWeights.length == 0) {
      return random.nextInt(count);
    }
    int weighted = weighted();
    long total = cumulativeWeights[answers - 1];
    long before = from == 0 ? 0 : cumulativeWeights[from - 1];
    int last = from + Math.min(count, weighted) - 1;
    long end =
        last < weighted ? cumulativeWeights[last] : total + cumulativeWeights[last - weighted];
    return (at((before + random.nextLong(end - before)) % total) - from + weighted) % weighted;
  }

  /** Returns the approximate heap size. */
  public int memoryBytes() {
    return 100 + arrangements.length + 8 * cumulativeWeights.length + blocks.memoryBytes();
  }
}
