package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message.Suspect;
import io.paceline.gossip.message.SwimState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The running suspicions, at most one for each member, with Lifeguard's dynamic timeout. The
 * timeout starts at the maximum, and each independent confirmation shortens it. The member that
 * raised the suspicion does not count.
 *
 * <p>In each of the last {@value #REMINDERS} gossip intervals before it expires, a suspicion is
 * resent to the suspect and a few random members. An alive suspect refutes it, and a peer that has
 * the refutation replies with that refutation. This keeps lost broadcasts from causing false
 * failures, and does not delay the detection of real ones. The reminders cost each member a few
 * packets per failure, evenly spread. Sending them all to the suspect would flood it.
 */
final class Suspicions {
  static final int REMINDERS = 10;

  /**
   * The minimum time that a suspect gets to refute a suspicion, in reminder intervals. It applies
   * even after a late confirmation or a peer's dead message.
   */
  private static final int REMINDERS_MIN = 5;

  /**
   * How many members a reminder examines to find alive ones. In a mass failure nearly all members
   * are suspect, and each suspicion would otherwise cause a scan of the whole table.
   */
  private static final int DRAWS_MAX = 64;

  private final SwimCore core;
  private final ObjLongConsumer<String> onExpired;
  private final long reminderIntervalNanos;
  private final Map<String, Timer> running = new HashMap<>();

  /** Creates the timers. {@code onExpired} receives the suspect and the time. */
  Suspicions(SwimCore core, ObjLongConsumer<String> onExpired) {
    this.core = core;
    this.onExpired = onExpired;
    this.reminderIntervalNanos = core.config.gossip().interval().toNanos();
  }

  @Nullable Timer of(String node) {
    return running.get(node);
  }

  void begin(long nowNanos, Suspect suspect) {
    running.put(suspect.node(), new Timer(nowNanos, suspect, core.health.watchForLag(true)));
  }

  void drop(String node) {
    Timer suspicion = running.remove(node);
    if (suspicion != null) {
      suspicion.cancel();
    }
  }

  /** The timer of one suspect. */
  final class Timer {
    private final Suspect raised;
    private final long startNanos;
    private final int confirmationsExpected;
    private final long minNanos;
    private final long maxNanos;
    private final BooleanSupplier lagged;
    private final List<String> accusers = new ArrayList<>();
    private DeadlineQueue.Timer expiry;
    private DeadlineQueue.Timer reminder;
    private boolean confirmedOnce;
    private boolean declaredDead;

    private Timer(long nowNanos, Suspect raised, BooleanSupplier lagged) {
      int n = core.clusterSize();
      SwimConfig.Suspicion config = core.config.suspicion();
      this.raised = raised;
      this.lagged = lagged;
      startNanos = nowNanos;
      confirmationsExpected = SwimMath.confirmationsExpected(config.multiplier(), n);
      minNanos =
          SwimMath.suspicionMinNanos(
              config.multiplier(), n, core.config.probe().interval().toNanos());
      maxNanos = config.timeoutMaxMultiplier() * minNanos;
      accusers.add(raised.from());
      expiry = core.timers.at(deadlineNanos(), this::onTimeout);
      reminder =
          core.timers.at(deadlineNanos() - REMINDERS * reminderIntervalNanos, this::onReminderDue);
    }

    /** Returns the minimum time that a suspect has to refute. */
    private long refutationNanos() {
      return REMINDERS_MIN * reminderIntervalNanos;
    }

    /** Counts a confirmation. Returns false if it is a duplicate or no more are needed. */
    boolean confirm(long nowNanos, String accuser) {
      if (confirmations() >= confirmationsExpected || accusers.contains(accuser)) {
        return false;
      }
      accusers.add(accuser);
      if (!declaredDead) {
        expireIn(nowNanos, Math.max(refutationNanos(), deadlineNanos() - nowNanos));
      }
      return true;
    }

    /**
     * Handles a peer's verdict that the suspect is dead. If the suspect has had no time to refute
     * this suspicion, it gets that time, and the timer expires when that time is up.
     *
     * @return whether the verdict has to wait
     */
    boolean deferVerdict(long nowNanos) {
      long leftNanos = startNanos + refutationNanos() - nowNanos;
      if (leftNanos > 0 && !declaredDead) {
        declaredDead = true;
        expireIn(nowNanos, leftNanos);
      }
      return leftNanos > 0;
    }

    private void expireIn(long nowNanos, long leftNanos) {
      cancel();
      expiry = core.timers.at(nowNanos + leftNanos, this::onTimeout);
      // A timer in the past would be counted as a stall.
      long waitNanos = Math.max(0, leftNanos - REMINDERS * reminderIntervalNanos);
      reminder = core.timers.at(nowNanos + waitNanos, this::onReminderDue);
    }

    /**
     * Returns whether this is the first confirmation by another member. It is reported even in a
     * cluster that is too small for confirmations to shorten the timeout.
     */
    boolean isFirstConfirmation(String accuser) {
      boolean first = !confirmedOnce && !accuser.equals(raised.from());
      confirmedOnce |= first;
      return first;
    }

    /** Returns the received and expected confirmations, as human-readable text. */
    String progress() {
      return "confirmation " + confirmations() + " of " + confirmationsExpected;
    }

    /**
     * Expires the suspicion, unless it is unconfirmed and the local member has been lagging. The
     * refutation may then be waiting in the local member's input, or may have been lost in a
     * partition that has just healed, so the suspicion starts over (rules M5 and M6). These
     * restarts end at the latest when all peers are suspect, because then no nack is due.
     */
    private void onTimeout(long nowNanos) {
      boolean unconfirmed = !confirmedOnce && !declaredDead;
      if (lagged.getAsBoolean() && unconfirmed) {
        drop(raised.node());
        running.put(raised.node(), new Timer(nowNanos, raised, core.health.watchForLag(false)));
      } else {
        onExpired.accept(raised.node(), nowNanos);
      }
    }

    private void onReminderDue(long nowNanos) {
      SwimMember member = core.table.get(raised.node());
      if (member != null && member.state() == SwimState.SUSPECT) {
        remind(member);
      }
      reminder = core.timers.at(nowNanos + reminderIntervalNanos, this::onReminderDue);
    }

    /**
     * Resends the suspicion in the name of the first accuser, because a suspicion in the local
     * member's name would count as a confirmation.
     */
    private void remind(SwimMember suspect) {
      Suspect original = new Suspect(suspect.incarnation(), suspect.name(), raised.from());
      List<SwimMember> asked =
          core.table.random(
              core.config.gossip().nodes(),
              m ->
                  m.state() == SwimState.ALIVE
                      && !core.isLocal(m.name())
                      && !m.name().equals(suspect.name()),
              DRAWS_MAX);
      for (SwimMember member : asked) {
        core.out.packet(member.address(), List.of(original), false);
      }
      if (core.drawsContact()) {
        core.out.packet(
            suspect.address(), List.of(suspect.suspectOrDeadMessage(core.localName)), false);
      }
    }

    private void cancel() {
      expiry.cancel();
      reminder.cancel();
    }

    private int confirmations() {
      return accusers.size() - 1;
    }

    private long deadlineNanos() {
      return startNanos
          + SwimMath.suspicionTimeoutNanos(
              confirmations(), confirmationsExpected, minNanos, maxNanos);
    }
  }
}
