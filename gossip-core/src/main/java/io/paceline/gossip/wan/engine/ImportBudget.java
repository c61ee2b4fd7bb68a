package io.paceline.gossip.wan.engine;

import io.paceline.gossip.wan.limits.WanLimits;
import java.util.Map;
import java.util.TreeMap;

/** Counts the bytes that a member holds of other datacenters. */
final class ImportBudget {
  static final String RULE =
      "imports are limited to "
          + (WanLimits.DATACENTER_BYTES >> 20)
          + " MiB per datacenter and "
          + (WanLimits.IMPORTED_BYTES >> 20)
          + " MiB in all";

  private final Map<String, Long> byDatacenter = new TreeMap<>();
  private long total;

  /** Adds bytes, or releases them if negative; returns whether the limits are kept. */
  boolean charge(String datacenter, long bytes) {
    total += bytes;
    long held = byDatacenter.merge(datacenter, bytes, Long::sum);
    byDatacenter.remove(datacenter, 0L);
    return held <= WanLimits.DATACENTER_BYTES && total <= WanLimits.IMPORTED_BYTES;
  }
}
