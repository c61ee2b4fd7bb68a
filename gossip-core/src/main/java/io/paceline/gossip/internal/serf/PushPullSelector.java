package io.paceline.gossip.internal.serf;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Selects which member statuses to include in a push/pull (rule M17). Serf includes every member it
 * remembers, which costs 75 bytes per terminated pod. This class instead rotates through
 * long-departed members, including only some of them each time.
 */
final class PushPullSelector {
  /**
   * How long a departed member is still included in every push/pull. This equals two push/pull
   * intervals in a 10,000-member cluster.
   */
  static final Duration RECENT = Duration.ofMinutes(10);

  static final int MAX_OLD_MEMBERS = 32;

  private final MemberDirectory directory;
  private int turn;

  PushPullSelector(MemberDirectory directory) {
    this.directory = directory;
  }

  /** Returns the members for the next push/pull, ordered by name. */
  List<MemberEntry> next(long nowNanos) {
    if (directory.size() - directory.up() <= MAX_OLD_MEMBERS) {
      return directory.entries();
    }
    long recentNanos = RECENT.toNanos();
    Predicate<MemberEntry> isOld =
        entry -> entry.isFailedOrLeft() && nowNanos - entry.departedAtNanos() > recentNanos;
    int old = directory.matching(isOld).size();
    turn = (turn + MAX_OLD_MEMBERS) % Math.max(1, old);

    List<MemberEntry> listed = new ArrayList<>();
    int position = 0;
    for (MemberEntry entry : directory.entries()) {
      if (!isOld.test(entry) || Math.floorMod(position++ - turn, old) < MAX_OLD_MEMBERS) {
        listed.add(entry);
      }
    }
    return listed;
  }
}
