package io.paceline.catalog.internal.balancer;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.eligibility.TrafficShares;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of the instances available to a {@link ServiceChooser}, with each
 * instance's share of traffic.
 */
public final class Selection {
  /** An empty selection. */
  public static final Selection EMPTY =
      new Selection(TrafficShares.EMPTY, Long.MAX_VALUE, Freshness.CURRENT);

  private final TrafficShares shares;
  private final long validUntilEpochMillis;
  private final Freshness freshness;

  Selection(TrafficShares shares, long validUntilEpochMillis, Freshness freshness) {
    this.shares = shares;
    this.validUntilEpochMillis = validUntilEpochMillis;
    this.freshness = freshness;
  }

  TrafficShares shares() {
    return shares;
  }

  /** Returns the instances, with nearby instances listed first. */
  public List<ServiceEntry> entries() {
    return shares.entries();
  }

  /** Returns whether no instance is eligible. */
  public boolean isEmpty() {
    return shares.isEmpty();
  }

  /** Returns the freshness of the catalog data for this service. */
  public Freshness freshness() {
    return freshness;
  }

  /** Returns the fraction of calls assigned to the instance at this index, in the range (0, 1]. */
  public double share(int index) {
    return shares.share(index);
  }

  /**
   * Returns when this selection expires because of a drain, a warm-up, the end of an ejection or
   * new RTT estimates. Returns empty if it stays valid until the catalog changes or an instance is
   * ejected.
   */
  public Optional<Instant> validUntil() {
    return validUntilEpochMillis == Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(validUntilEpochMillis));
  }

  /**
   * Like {@link #validUntil}, but does not allocate. Returns {@link Long#MAX_VALUE} if the
   * selection has no expiry time.
   */
  long validUntilEpochMillis() {
    return validUntilEpochMillis;
  }

  @Override
  public String toString() {
    return shares.toString();
  }
}
