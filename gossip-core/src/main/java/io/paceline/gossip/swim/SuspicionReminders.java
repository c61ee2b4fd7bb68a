package io.paceline.gossip.swim;

import io.paceline.gossip.message.Suspect;
import io.paceline.gossip.message.SwimState;
import java.util.List;

/**
 * Resends a suspicion to the suspect and a few random members in each of the last {@value
 * #INTERVALS} gossip intervals before it expires. An alive suspect refutes it, and a peer that has
 * the refutation replies with it ({@link StaleSuspicionReplies}). This keeps lost broadcasts from
 * causing false failures, and does not delay the detection of real ones.
 *
 * <p>It costs each member a few packets per failure, evenly spread. Sending them all to the suspect
 * would flood it.
 */
final class SuspicionReminders {
  static final int INTERVALS = 10;

  private static final int INTERVALS_LEAST = 5;

  private final SwimCore core;

  SuspicionReminders(SwimCore core) {
    this.core = core;
  }

  /** How long before the expiry they begin. */
  long spanNanos() {
    return INTERVALS * intervalNanos();
  }

  /** The minimum duration of the reminders. */
  long leastNanos() {
    return core.uses(Mechanism.SUSPICION_REMINDERS) ? INTERVALS_LEAST * intervalNanos() : 0;
  }

  long intervalNanos() {
    return core.config().gossip().interval().toNanos();
  }

  /**
   * Sends one round of reminders.
   *
   * @param firstAccuser the member that raised the suspicion; the local name would count as a
   *     confirmation
   */
  void remind(SwimMember suspect, String firstAccuser) {
    Suspect original = new Suspect(suspect.incarnation(), suspect.name(), firstAccuser);
    List<SwimMember> asked =
        core.table()
            .random(
                core.config().gossip().nodes(),
                m ->
                    m.state() == SwimState.ALIVE
                        && !core.isLocal(m.name())
                        && !m.name().equals(suspect.name()));
    for (SwimMember member : asked) {
      core.out().packet(member.address(), List.of(original), false);
    }
    if (core.drawsContact()) {
      core.out()
          .packet(
              suspect.address(), List.of(suspect.suspectOrDeadMessage(core.localName())), false);
    }
  }
}
