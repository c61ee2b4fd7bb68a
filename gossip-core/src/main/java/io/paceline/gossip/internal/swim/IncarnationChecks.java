package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message.Suspect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Asks a member for its current incarnation when it is unclear which of two messages about it is
 * newer (our addition, rule M16).
 *
 * <p>Only forged messages can push an incarnation into the upper half of its range, and at the top
 * of the range it wraps around to 1. So if a received incarnation and the known one are in
 * different halves, either could be newer, and only the member itself can say which. This class
 * finds out by sending the member a stale suspect message, which a Paceline member answers with its
 * current alive message.
 */
final class IncarnationChecks {
  /**
   * The maximum number of attempts. It is generous because all peers may ask at once, and a member
   * sends only 128 replies per second.
   */
  private static final int MAX_ATTEMPTS = 60;

  private final SwimContext context;

  /** The number of remaining attempts, keyed by member name. */
  private final Map<String, Integer> attempts = new HashMap<>();

  IncarnationChecks(SwimContext context) {
    this.context = context;
  }

  /**
   * Asks a member for its incarnation once per probe interval, until it has replied.
   *
   * @return false if the member was already asked within the last interval
   */
  boolean begin(long nowNanos, String member) {
    boolean isFirst = attempts.put(member, MAX_ATTEMPTS) == null;
    if (isFirst) {
      context.counters.increment(SwimCounter.INCARNATIONS_CHECKED);
      ask(nowNanos, member);
    }
    return isFirst;
  }

  /** Stops querying a member. Called when an alive message arrives directly from it. */
  void onReply(String member) {
    attempts.replace(member, 0);
  }

  private void ask(long nowNanos, String name) {
    SwimMember member = context.table.get(name);
    int left = attempts.getOrDefault(name, 0);
    if (member == null || left == 0) {
      attempts.remove(name);
      return;
    }
    attempts.put(name, left - 1);
    context.out.packet(member.address(), List.of(new Suspect(0, name, context.localName)), false);
    context.timers.at(
        nowNanos + context.config.probe().interval().toNanos(), now -> ask(now, name));
  }
}
