package io.paceline.catalog.internal.eligibility;

import io.paceline.catalog.ServiceEntry;
import io.paceline.common.internal.hash.StableHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The eligible instances and their traffic shares, as computed by {@link InstanceSelector}.
 * Immutable and thread-safe.
 */
public final class TrafficShares {
  /** No instances. */
  public static final TrafficShares EMPTY =
      new TrafficShares(List.of(), new double[0], 0, Long.MAX_VALUE);

  /** Keys are hashed into 256 pages of 256 slots. All callers must use the same layout. */
  private static final int PAGE = 256;

  /**
   * Slot owners aren't cached for this many instances or fewer, because recomputing them is just as
   * cheap.
   */
  private static final int MAX_UNCACHED_INSTANCES = 8;

  private final List<ServiceEntry> entries;
  private final double[] cumulative;
  private final boolean uniform;
  private final int near;
  private final long validUntilEpochMillis;

  /** The slot owners. They are computed lazily, because most callers never use a hash key. */
  private volatile @Nullable Slots slots;

  /**
   * Creates the shares.
   *
   * @param weights one positive weight for each entry
   * @param near the number of near entries, which come first
   */
  TrafficShares(
      List<ServiceEntry> entries, double[] weights, int near, long validUntilEpochMillis) {
    this.entries = List.copyOf(entries);
    this.cumulative = cumulative(weights);
    this.uniform = Arrays.stream(weights).allMatch(weight -> weight == weights[0]);
    this.near = near;
    this.validUntilEpochMillis = validUntilEpochMillis;
  }

  /**
   * Returns only the instances at the given indexes, preserving their relative shares. The indexes
   * must be in ascending order.
   */
  public TrafficShares only(int[] indexes) {
    return new TrafficShares(
        Arrays.stream(indexes).mapToObj(entries::get).toList(),
        Arrays.stream(indexes).mapToDouble(i -> uniform ? 1 : share(i)).toArray(),
        (int) Arrays.stream(indexes).filter(i -> i < near).count(),
        validUntilEpochMillis);
  }

  private static double[] cumulative(double[] weights) {
    double[] sums = weights.clone();
    for (int i = 1; i < sums.length; i++) {
      sums[i] += sums[i - 1];
    }
    return sums;
  }

  /** Returns the near instances followed by the far ones. Each group retains its original order. */
  public List<ServiceEntry> entries() {
    return entries;
  }

  /** Returns the number of instances. */
  public int size() {
    return entries.size();
  }

  /** Returns whether no instance is eligible. */
  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /**
   * Returns the number of near instances, which come first in {@link #entries}. Without a locality
   * preference, all instances are near.
   */
  int near() {
    return near;
  }

  /** Returns the fraction of traffic that an instance should get, in the range (0, 1]. */
  public double share(int index) {
    double below = index == 0 ? 0 : cumulative[index - 1];
    return (cumulative[index] - below) / total();
  }

  /**
   * Returns when the shares expire because of a drain, a warm-up or new RTT estimates, or {@link
   * Long#MAX_VALUE} if they stay valid until the catalog changes.
   */
  public long validUntilEpochMillis() {
    return validUntilEpochMillis;
  }

  /**
   * Returns distinct instances in weighted random order, to be tried in sequence. An instance with
   * twice the share is twice as likely to be first [1].
   *
   * <p>[1] P. Efraimidis, P. Spirakis, "Weighted random sampling with a reservoir", Information
   * Processing Letters 97(5), 2006.
   *
   * @param max the maximum number of instances
   */
  public List<ServiceEntry> shuffled(int max, RandomGenerator random) {
    record Ticket(double time, ServiceEntry entry) {}
    List<Ticket> tickets = new ArrayList<>(size());
    for (int i = 0; i < size(); i++) {
      tickets.add(new Ticket(-Math.log(1 - random.nextDouble()) / share(i), entries.get(i)));
    }
    tickets.sort((a, b) -> Double.compare(a.time, b.time));
    return tickets.stream().limit(max).map(Ticket::entry).toList();
  }

  /** Returns whether all instances have the same share. */
  public boolean isUniform() {
    return uniform;
  }

  /**
   * Maps a point between 0 (inclusive) and 1 (exclusive) onto the cumulative shares, and returns
   * the index of the instance at that point.
   */
  public int at(double point) {
    if (uniform) {
      return (int) (point * size());
    }
    int found = Arrays.binarySearch(cumulative, point * total());
    return Math.min(found < 0 ? -found - 1 : found + 1, size() - 1);
  }

  /**
   * Returns the instance that a key belongs to: the one with the highest score (rendezvous hashing
   * [1] with weights [2]). Adding or removing an instance moves only its own keys, and all callers
   * agree without coordination. Scores are computed per slot, and each slot's owner is cached, so
   * the amortized cost is constant.
   *
   * <p>[1] D. Thaler, C. Ravishankar, "Using name-based mappings to increase hit rates", IEEE/ACM
   * Transactions on Networking 6(1), 1998. [2] J. Resch, "New hashing algorithms for data storage",
   * SDC 2015: the score is -weight / ln(hash), which gives shares in exact proportion.
   */
  public int rendezvous(long keyHash) {
    Slots known = slots;
    if (known == null) {
      known = new Slots();
      slots = known;
    }
    int slot = Math.floorMod(StableHash.mix(keyHash), PAGE * PAGE);
    return size() <= MAX_UNCACHED_INSTANCES ? known.computeOwner(slot) : known.owner(slot);
  }

  /** Caches each slot's owner. No lock is needed, because racing threads compute the same value. */
  private final class Slots {
    private final long[] hashes = entries.stream().mapToLong(TrafficShares::hash).toArray();
    private final int[][] pages = new int[PAGE][]; // owner index + 1, or 0 if not yet computed

    int owner(int slot) {
      int[] page = pages[slot / PAGE];
      if (page == null) {
        page = new int[PAGE];
        pages[slot / PAGE] = page;
      }
      int owner = page[slot % PAGE] - 1;
      if (owner < 0) {
        owner = computeOwner(slot);
        page[slot % PAGE] = owner + 1;
      }
      return owner;
    }

    int computeOwner(int slot) {
      long slotHash = StableHash.mix(slot);
      int best = 0;
      double bestScore = -1;
      for (int i = 0; i < hashes.length; i++) {
        // With equal weights, the logarithm doesn't affect the ranking, so skip it.
        double score = uniform ? draw(slotHash, hashes[i]) : score(slotHash, hashes[i], share(i));
        if (score > bestScore) {
          best = i;
          bestScore = score;
        }
      }
      return best;
    }
  }

  /** Hashes the stable identity of an instance: its node and id. */
  static long hash(ServiceEntry entry) {
    return StableHash.mix(
        StableHash.of(entry.node().name()) * 31 + StableHash.of(entry.instance().id()));
  }

  static double score(long keyHash, long entryHash, double weight) {
    return -weight / Math.log(draw(keyHash, entryHash));
  }

  /** Returns a pseudorandom number between 0 and 1. */
  private static double draw(long keyHash, long entryHash) {
    return ((StableHash.mix(keyHash ^ entryHash) >>> 11) + 0.5) * 0x1p-53;
  }

  private double total() {
    return cumulative[cumulative.length - 1];
  }

  @Override
  public String toString() {
    return IntStream.range(0, size())
        .mapToObj(
            i ->
                String.format(
                    Locale.ROOT,
                    "%s/%s %.3f",
                    entries.get(i).node().name(),
                    entries.get(i).instance().id(),
                    share(i)))
        .toList()
        .toString();
  }
}
