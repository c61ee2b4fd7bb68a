package io.paceline.gossip.internal.serf;

import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.serf.RecentIntents.Recent;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Failed;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Joined;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Left;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Reaped;
import io.paceline.gossip.internal.serf.SerfMemberEvent.SuspicionChanged;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Updated;
import io.paceline.gossip.internal.swim.SwimMember;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serf's state machine of a member. Transitions come from the SWIM engine and from join and leave
 * intents.
 *
 * <pre>
 *             engine: up               engine: dead    engine: left    leave intent   join intent
 * (unknown)   ALIVE or, after a
 *             leave intent, LEAVING    –               –               kept a while   kept a while
 * ALIVE       –                        FAILED          LEFT            LEAVING        –
 * LEAVING     –                        LEFT            LEFT            –              ALIVE
 * FAILED      ALIVE                    –               –               LEFT           –
 * LEFT        ALIVE                    –               –               –              –
 * </pre>
 *
 * <p>Serf agents mark a member as failed if they missed its leave intent, even after a SWIM leave.
 * With six members, that happens about once in a hundred times. Here the SWIM leave is sufficient,
 * and push/pulls correct those agents later. {@link Intents} drops outdated intents before they
 * reach this class.
 */
final class MemberStates {
  private final MemberDirectory directory;
  private final TagCache tags;
  private final int maxMembers;
  private final Consumer<SerfMemberEvent> events;
  private final Consumer<String> forgotten;

  /**
   * Creates the state machine.
   *
   * @param forgotten called with the name of each removed member
   */
  MemberStates(
      MemberDirectory directory,
      TagCache tags,
      int maxMembers,
      Consumer<SerfMemberEvent> events,
      Consumer<String> forgotten) {
    this.directory = directory;
    this.tags = tags;
    this.maxMembers = maxMembers;
    this.events = events;
    this.forgotten = forgotten;
  }

  // ---- SWIM events ----

  /**
   * Handles a member that has joined, or has rejoined after failing or leaving.
   *
   * @param recent an intent that arrived while the member was still unknown, if any
   */
  void onJoined(SwimMember member, @Nullable Recent recent) {
    MemberEntry entry = directory.get(member.name());
    if (entry == null) {
      makeRoom();
      boolean leaving = recent != null && recent.leave();
      entry =
          MemberEntry.of(
              member,
              tags.of(member.meta()),
              leaving ? MemberStatus.LEAVING : MemberStatus.ALIVE,
              recent == null ? 0 : recent.lTime());
    } else {
      entry = entry.withSwim(member, tags.of(member.meta())).withStatus(MemberStatus.ALIVE);
    }
    directory.put(entry);
    events.accept(Joined.of(entry.view()));
  }

  /** Handles a member that was updated, became suspect, or refuted a suspicion. */
  void onUpdated(SwimMember before, SwimMember member) {
    MemberEntry entry = directory.get(member.name());
    if (entry == null) {
      return;
    }
    boolean sameTags = member.meta().equals(before.meta());
    entry = entry.withSwim(member, sameTags ? entry.tags() : tags.of(member.meta()));
    directory.put(entry);
    if (!sameTags || !member.address().equals(before.address())) {
      events.accept(Updated.of(entry.view()));
    }
    if (isOtherSuspicion(before, member)) {
      events.accept(SuspicionChanged.of(entry.view()));
    }
  }

  private static boolean isOtherSuspicion(SwimMember before, SwimMember member) {
    boolean suspect = member.state() == SwimState.SUSPECT;
    return suspect != (before.state() == SwimState.SUSPECT)
        || member.crashed() != before.crashed()
        || (suspect && member.incarnation() != before.incarnation());
  }

  /** Handles a member that was declared dead or has left. */
  void onDown(long nowNanos, SwimMember member) {
    MemberEntry entry = directory.get(member.name());
    if (entry == null) {
      return;
    }
    entry = entry.withSwim(member, entry.tags());
    if (entry.isFailedOrLeft()) {
      directory.put(entry);
    } else if (entry.status() == MemberStatus.LEAVING || member.state() == SwimState.LEFT) {
      left(entry.withDeparture(nowNanos));
    } else {
      entry = entry.withDeparture(nowNanos).withStatus(MemberStatus.FAILED);
      directory.put(entry);
      events.accept(Failed.of(entry.view()));
    }
  }

  // ---- intents ----

  /**
   * Handles a leave intent, which either announces a member's leave or forces a failed member to
   * leave.
   */
  void onLeaveIntent(MemberEntry before, long lTime, boolean prune) {
    MemberEntry entry = before.withIntent(lTime, prune || before.prunePending());
    directory.put(entry);
    switch (entry.status()) {
      case ALIVE -> directory.put(entry.withStatus(MemberStatus.LEAVING));
      case FAILED -> left(entry);
      case LEAVING -> {}
      case LEFT -> pruneIfWanted(entry);
    }
  }

  void onJoinIntent(MemberEntry entry, long lTime) {
    directory.put(
        entry.status() == MemberStatus.LEAVING
            ? entry.withIntent(lTime, false).withStatus(MemberStatus.ALIVE)
            : entry.withIntent(lTime, entry.prunePending()));
  }

  private void left(MemberEntry before) {
    MemberEntry entry = before.withStatus(MemberStatus.LEFT);
    directory.put(entry);
    events.accept(Left.of(entry.view()));
    pruneIfWanted(entry);
  }

  private void pruneIfWanted(MemberEntry entry) {
    if (entry.prunePending()) {
      forget(entry);
    }
  }

  // ---- removal ----

  void forget(MemberEntry entry) {
    directory.remove(entry.name());
    forgotten.accept(entry.name());
    events.accept(Reaped.of(entry.view()));
  }

  /**
   * Evicts departed members, oldest first, until the directory has room. The limit on alive members
   * is enforced by the SWIM layer.
   */
  private void makeRoom() {
    while (directory.up() < directory.size()
        && (directory.size() >= maxMembers || directory.exceedsHeap())) {
      forget(directory.firstDeparted().orElseThrow());
    }
  }
}
