package io.paceline.simulator.wan;

import java.time.Duration;

/**
 * The location of a pool. Sites lie on a line, so the exact distances between them are known.
 *
 * @param datacenter the {@code dc} tag of its members
 * @param positionMillis the difference between two positions is the one-way delay
 */
record Site(String datacenter, int positionMillis) {
  Duration delayTo(Site other) {
    return Duration.ofMillis(Math.abs(positionMillis - other.positionMillis));
  }

  boolean has(WanMember member) {
    return equals(member.site);
  }
}
