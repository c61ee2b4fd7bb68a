package io.paceline.gossip.serf;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses the members whose status a push/pull carries (rule M17). Serf lists every member that it
 * remembers, at 75 bytes for each former pod. Here, members that departed long ago are included
 * round-robin.
 */
final class ListedMembers {
  /**
   * How long a former member is listed in every push/pull: two intervals in a cluster of 10,000.
   */
  static final Duration RECENT = Duration.ofMinutes(10);

  static final int OLD_MAX = 32;

  private final MemberDirectory directory;
  private int turn;

  ListedMembers(MemberDirectory directory) {
    this.directory = directory;
  }

  /** Returns the members for the next push/pull, ordered by name. */
  List<MemberEntry> next(long nowNanos) {
    if (directory.size() - directory.up() <= OLD_MAX) {
      return directory.entries();
    }
    long recentNanos = RECENT.toNanos();
    Predicate<MemberEntry> isOld =
        entry -> entry.isFailedOrLeft() && nowNanos - entry.departedAtNanos() > recentNanos;
    int old = directory.matching(isOld).size();
    turn = (turn + OLD_MAX) % Math.max(1, old);

    List<MemberEntry> listed = new ArrayList<>();
    int position = 0;
    for (MemberEntry entry : directory.entries()) {
      if (!isOld.test(entry) || Math.floorMod(position++ - turn, old) < OLD_MAX) {
        listed.add(entry);
      }
    }
    return listed;
  }
}
