package io.paceline.catalog.internal.eligibility;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Suspicion;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rule for instances on a silent host, which every way of choosing an instance applies: a
 * confirmed suspect is used only if there is no other instance.
 *
 * <p>A suspicion is confirmed seconds before the member is declared dead, but a short pause or
 * network interruption also causes one. The rule therefore moves traffic, and never makes a service
 * unavailable.
 */
public final class Suspects {
  private Suspects() {}

  /** Returns whether at least two members suspect the instance's owner. */
  public static boolean isConfirmed(ServiceEntry entry) {
    return entry.suspicion() == Suspicion.CONFIRMED;
  }

  /**
   * Returns a predicate that matches the candidates to keep.
   *
   * @param candidates the instances that the caller could otherwise use. Apply all other filters
   *     first, or they may remove the instances that a suspect was skipped for
   */
  public static Predicate<ServiceEntry> keptAmong(List<ServiceEntry> candidates) {
    return candidates.stream().allMatch(Suspects::isConfirmed)
        ? entry -> true
        : entry -> !isConfirmed(entry);
  }
}
