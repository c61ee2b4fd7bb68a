package io.paceline.gossip.internal.serf;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.swim.SwimMember;
import java.util.Map;

/**
 * A member's Serf-level state, which outlives its SWIM entry.
 *
 * @param view the member as exposed in the public API
 * @param statusLTime the Lamport time of the last applied intent; older intents are ignored
 * @param departedAtNanos when the member failed or left
 * @param prunePending whether to remove the member as soon as it has failed or left
 */
record MemberEntry(
    SwimMember swim, Member view, long statusLTime, long departedAtNanos, boolean prunePending) {

  static MemberEntry of(
      SwimMember swim, Map<String, String> tags, MemberStatus status, long statusLTime) {
    return new MemberEntry(swim, viewOf(swim, tags, status), statusLTime, 0, false);
  }

  String name() {
    return swim.name();
  }

  Map<String, String> tags() {
    return view.tags();
  }

  MemberStatus status() {
    return view.status();
  }

  boolean isFailedOrLeft() {
    return !status().isUp();
  }

  MemberEntry withSwim(SwimMember value, Map<String, String> tags) {
    return new MemberEntry(
        value, viewOf(value, tags, status()), statusLTime, departedAtNanos, prunePending);
  }

  MemberEntry withStatus(MemberStatus value) {
    return new MemberEntry(
        swim, viewOf(swim, tags(), value), statusLTime, departedAtNanos, prunePending);
  }

  MemberEntry withIntent(long lTime, boolean prune) {
    return new MemberEntry(swim, view, lTime, departedAtNanos, prune);
  }

  MemberEntry withDeparture(long nowNanos) {
    return new MemberEntry(swim, view, statusLTime, nowNanos, prunePending);
  }

  private static Member viewOf(SwimMember swim, Map<String, String> tags, MemberStatus status) {
    boolean suspect = swim.state() == SwimState.SUSPECT;
    Member view =
        Members.of(
            swim.name(),
            swim.address(),
            tags,
            status,
            suspect,
            swim.versions(),
            swim.incarnation());
    return swim.crashed() ? view.toBuilder().crashed(true).build() : view;
  }
}
