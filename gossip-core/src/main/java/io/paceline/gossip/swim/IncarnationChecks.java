package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message.Suspect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Asks members for their incarnation, when claims about them cannot be ordered (rule M16).
 *
 * <p>Only forged claims push an incarnation into the upper half of its range. At the end of the
 * range, a member starts again from 1. If a claim and the known incarnation are in different
 * halves, the claim may therefore be newer or older, and only a packet from the member itself can
 * decide. To get one, this class sends the member a stale suspicion, to which a Paceline member
 * replies with its alive message.
 */
final class IncarnationChecks {
  /**
   * The limit on attempts. It is high because all peers may ask at once, and a member replies to
   * only 128 of them per second.
   */
  private static final int ATTEMPTS_MAX = 60;

  private final SwimCore core;

  /** The number of remaining attempts, keyed by member name. */
  private final Map<String, Integer> attempts = new HashMap<>();

  IncarnationChecks(SwimCore core) {
    this.core = core;
  }

  /**
   * Asks a member for its incarnation once per probe interval, until it has replied.
   *
   * @return false if the member was already asked within the last interval
   */
  boolean begin(long nowNanos, String member) {
    boolean isFirst = attempts.put(member, ATTEMPTS_MAX) == null;
    if (isFirst) {
      core.counters.increment(SwimCounter.INCARNATIONS_CHECKED);
      ask(nowNanos, member);
    }
    return isFirst;
  }

  /** Records that an alive message has come from the member itself. */
  void onReply(String member) {
    attempts.replace(member, 0);
  }

  private void ask(long nowNanos, String name) {
    SwimMember member = core.table.get(name);
    int left = attempts.getOrDefault(name, 0);
    if (member == null || left == 0) {
      attempts.remove(name);
      return;
    }
    attempts.put(name, left - 1);
    core.out.packet(member.address(), List.of(new Suspect(0, name, core.localName)), false);
    core.timers.at(nowNanos + core.config.probe().interval().toNanos(), now -> ask(now, name));
  }
}
