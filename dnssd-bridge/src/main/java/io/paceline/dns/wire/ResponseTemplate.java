package io.paceline.dns.wire;

import io.paceline.catalog.Freshness;
import io.paceline.dns.records.DnsResponse;
import io.paceline.dns.records.ExtendedError;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An encoded response that {@link ResponseWriter} appends to a question. Immutable and shared by
 * all event loops.
 *
 * <p>With thousands of cached responses, CPU cache misses are the main cost. Data needed for every
 * query is therefore here, in one array; the rest is in {@link #blocks}.
 */
public class ResponseTemplate {
  /** Represents equal weights. All responses share it, so it stays in the CPU cache. */
  private static final long[] EQUALS = {};

  /** The response code. */
  public final int rcode;

  /** Whether the name lies in one of our zones. */
  public final boolean authoritative;

  /** The extended error for EDNS clients (RFC 8914), or null if there is none. */
  public final @Nullable ExtendedError extendedError;

  /** The freshness of the catalog data that the response was made from. */
  public final Freshness freshness;

  /** The number of records in each section of an untruncated response. Aliases are not counted. */
  final int answers;

  /** The number of CNAME records that precede the answers. */
  final int aliases;

  /** How many answers a response may have. */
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
   * For small responses, the complete sections in every order, precomputed by {@link
   * ResponseWriter}. In the array, they follow the prefix that a subclass supplies.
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

  /** Draws the first answer record by weight. Requires at least one record. */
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
   * Returns the first answer with the same cumulative weight as the given answer. Later answers
   * with that cumulative weight have weight 0, and are never drawn.
   */
  private int firstOf(int found) {
    int at = found;
    while (at > 0 && cumulativeWeights[at - 1] == cumulativeWeights[found]) {
      at--;
    }
    return at;
  }

  /**
   * Returns the number of answers with a positive weight, which are sorted first. If all weights
   * are 0, returns the total number of answers.
   */
  int weighted() {
    return cumulativeWeights.length == 0 ? answers : firstOf(answers - 1) + 1;
  }

  /**
   * Draws one answer record of a subset by weight.
   *
   * @param from the start of the subset, which wraps around after the last weighted record
   * @param count the size of the subset; at least 1
   * @return the record's position in the subset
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
