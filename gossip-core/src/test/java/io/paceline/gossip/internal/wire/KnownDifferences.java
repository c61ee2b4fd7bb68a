package io.paceline.gossip.internal.wire;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Loads a checked-in list of test vectors that do not re-encode to their original bytes, along with
 * the reason for each.
 */
final class KnownDifferences {
  private KnownDifferences() {}

  /** Parses a resource of {@code name: reason} lines. Lines starting with # are ignored. */
  static Map<String, String> of(String resource) {
    Map<String, String> reasons = new LinkedHashMap<>();
    TestResources.lines(resource)
        .filter(line -> !line.startsWith("#"))
        .forEach(
            line -> {
              int colon = line.indexOf(':');
              reasons.put(line.substring(0, colon), line.substring(colon + 1).trim());
            });
    return reasons;
  }
}
