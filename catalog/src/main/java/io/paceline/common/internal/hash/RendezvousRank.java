package io.paceline.common.internal.hash;

import java.util.Collection;

/**
 * Decides which candidate acts first, without coordination. Each candidate computes the same order
 * for a subject from the names alone (rendezvous hashing, Thaler and Ravishankar 1998). Removing a
 * candidate does not change the order of the others.
 */
public final class RendezvousRank {
  private RendezvousRank() {}

  /** Returns a candidate's rank. The candidate with rank 0 acts first. */
  public static int of(String candidate, String subject, Collection<String> candidates) {
    return countBefore(candidate, subject, candidates, Integer.MAX_VALUE);
  }

  /** Returns whether a candidate ranks in the top {@code count}. The scan usually exits early. */
  public static boolean isAmongFirst(
      int count, String candidate, String subject, Collection<String> candidates) {
    return countBefore(candidate, subject, candidates, count) < count;
  }

  private static int countBefore(
      String candidate, String subject, Collection<String> candidates, int limit) {
    long candidateScore = score(subject, candidate);
    int before = 0;
    for (String other : candidates) {
      if (before == limit) {
        break;
      }
      int order = Long.compareUnsigned(score(subject, other), candidateScore);
      if (order > 0 || (order == 0 && other.compareTo(candidate) < 0)) {
        before++;
      }
    }
    return before;
  }

  private static long score(String subject, String candidate) {
    return StableHash.of(subject + '\0' + candidate);
  }
}
