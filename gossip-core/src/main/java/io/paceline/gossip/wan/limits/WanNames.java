package io.paceline.gossip.wan.limits;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.wire.WireLimits;

/** The names of datacenters, members and services in messages. */
public final class WanNames {
  private WanNames() {}

  /** Whether a message can carry this name. */
  public static boolean isValid(String name) {
    return !name.isEmpty()
        && Bytes.utf8(name).size() <= WireLimits.NAME_BYTES
        && name.chars().noneMatch(Character::isISOControl);
  }

  /**
   * ASCII letters in lower case, as catalogs compare names. Allocates only if there is a change.
   */
  public static String fold(String name) {
    String folded = name;
    for (int i = 0; i < name.length(); i++) {
      char c = folded.charAt(i);
      if (c >= 'A' && c <= 'Z') {
        folded = folded.replace(c, Character.toLowerCase(c));
      }
    }
    return folded;
  }
}
