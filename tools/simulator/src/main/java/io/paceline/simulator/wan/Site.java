package io.paceline.simulator.wan;

import java.time.Duration;

/**
 * The place of one pool. Sites lie on a line, so that their true distances are known.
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
