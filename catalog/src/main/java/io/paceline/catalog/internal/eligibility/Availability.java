package io.paceline.catalog.internal.eligibility;

import static java.util.Comparator.naturalOrder;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.SuspicionLevel;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which instances can take traffic, for lookups, watches, choosers, DNS and HTTP alike. Of
 * the instances that are not critical, those of the best rank are used.
 *
 * <p>A drain or a suspicion therefore moves traffic, and never makes a service unavailable. That
 * matters because a short pause or network interruption also causes a suspicion. The rule does not
 * depend on the time, so its result changes only when a watch fires.
 */
public enum Availability {
  // Best first.
  NORMAL,
  /** At least two members suspect the instance's owner. */
  SUSPECT,
  DRAINING,
  DRAINING_SUSPECT,
  CRITICAL;

  /** Returns an instance's rank. */
  public static Availability of(ServiceEntry entry) {
    if (entry.instance().health() == HealthStatus.CRITICAL) {
      return CRITICAL;
    }
    boolean isSuspect = entry.suspicion() == SuspicionLevel.CONFIRMED;
    if (entry.instance().drainingUntil().isPresent()) {
      return isSuspect ? DRAINING_SUSPECT : DRAINING;
    }
    return isSuspect ? SUSPECT : NORMAL;
  }

  /** Returns the best rank of the given instances, or {@link #CRITICAL} if there are none. */
  public static Availability best(List<ServiceEntry> entries) {
    return entries.stream().map(Availability::of).min(naturalOrder()).orElse(CRITICAL);
  }

  /**
   * Returns a predicate that matches the candidates to use.
   *
   * @param candidates the instances that the caller could otherwise use. Apply all other filters
   *     first, or they may remove the instances that a worse one was skipped for
   */
  public static Predicate<ServiceEntry> bestAmong(List<ServiceEntry> candidates) {
    Availability best = best(candidates);
    return entry -> best != CRITICAL && of(entry) == best;
  }
}
