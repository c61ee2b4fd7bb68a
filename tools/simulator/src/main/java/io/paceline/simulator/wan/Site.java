package io.paceline.simulator.wan;

import java.time.Duration;

/**
 * The location of a pool. Sites lie on a line, so the exact distances between them are known.
 *
 * @param datacenter the {@code dc} tag of its members
 * @param positionMillis the position on the line. The one-way delay between two sites is the
 *     difference between their positions
 */
record Site(String datacenter, int positionMillis) {
  Duration delayTo(Site other) {
    return Duration.ofMillis(Math.abs(positionMillis - other.positionMillis));
  }

  boolean has(WanMember member) {
    return equals(member.site);
  }
}
