package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Manages suspicion timers, at most one per member, using Lifeguard's dynamic timeout. The timeout
 * starts at its maximum and shrinks with each independent confirmation. The original accuser does
 * not count as a confirmation. The suspect's own {@link Tuning} sets the minimum. If each member
 * applied its own, the first dead message would impose the shortest timeout on the whole cluster.
 *
 * <p>In each of the last {@value #REMINDERS} gossip intervals before the timeout, the suspicion is
 * resent as a reminder to the suspect and a few random members. The suspect refutes it if it is
 * alive, and any peer that has already seen a refutation replies with it. This keeps lost
 * broadcasts from causing false positives, without delaying the detection of real failures. The
 * suspect gets reminders from only a few members at a time (rule M14).
 *
 * <p>A suspicion that outlasts the minimum timeout is overdue. Its confirmations may never come,
 * because peers stop probing a member once they have declared it dead. This member therefore asks a
 * few peers to ping the suspect, and counts their nacks as confirmations (rule M4).
 */
final class SuspicionTimers {
  static final int REMINDERS = 10;

  /**
   * The minimum time that a suspect gets to refute a suspicion, in reminder intervals. It applies
   * even after a late confirmation or a peer's dead message.
   */
  private static final int REMINDERS_MIN = 5;

  /**
   * The maximum number of members to examine when choosing alive peers to ask. In a mass failure
   * nearly all members are suspect, so without this cap each suspicion would scan the whole table.
   */
  private static final int DRAWS_MAX = 64;

  private final SwimContext context;
  private final PendingPings pings;
  private final ObjLongConsumer<String> onExpired;
  private final long reminderIntervalNanos;
  private final Map<String, Timer> running = new HashMap<>();

  /**
   * Creates an instance with no running timers. When a suspicion expires, {@code onExpired} is
   * called with the suspect's name and the current time.
   */
  SuspicionTimers(SwimContext context, PendingPings pings, ObjLongConsumer<String> onExpired) {
    this.context = context;
    this.pings = pings;
    this.onExpired = onExpired;
    this.reminderIntervalNanos = context.config.gossip().interval().toNanos();
  }

  @Nullable Timer of(String node) {
    return running.get(node);
  }

  void begin(long nowNanos, Suspect suspect) {
    running.put(suspect.node(), new Timer(nowNanos, suspect, context.health.watchForLag(true)));
  }

  void drop(String node) {
    Timer suspicion = running.remove(node);
    if (suspicion != null) {
      suspicion.cancel();
    }
  }

  private List<SwimMember> alivePeers(int count) {
    return context.table.random(
        count, m -> m.state() == SwimState.ALIVE && !context.isLocal(m.name()), DRAWS_MAX);
  }

  /** The suspicion timer for a single member. */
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
    private DeadlineQueue.Timer overdue;
    private int nacks;
    private boolean confirmedOnce;
    private boolean deadMessageReceived;

    private Timer(long nowNanos, Suspect raised, BooleanSupplier lagged) {
      int n = context.clusterSize();
      SwimConfig.Suspicion config = context.config.suspicion();
      this.raised = raised;
      this.lagged = lagged;
      startNanos = nowNanos;
      confirmationsExpected = SwimMath.confirmationsExpected(config.multiplier(), n);
      minNanos =
          context.tuningOf(context.table.get(raised.node())).minSuspicionNanos(context.config, n);
      maxNanos = config.timeoutMaxMultiplier() * minNanos;
      accusers.add(raised.from());
      expiry = timeoutAt(deadlineNanos());
      reminder = firstReminder(nowNanos, deadlineNanos() - nowNanos);
      overdue = context.timers.at(nowNanos + minNanos, this::onOverdue);
    }

    /** Returns the minimum time that a suspect is given to refute a suspicion. */
    private long refutationNanos() {
      return REMINDERS_MIN * reminderIntervalNanos;
    }

    /** Counts a confirmation. Returns false if it is a duplicate or no more are needed. */
    boolean confirm(long nowNanos, String accuser) {
      if (confirmations() >= confirmationsExpected || accusers.contains(accuser)) {
        return false;
      }
      accusers.add(accuser);
      shorten(nowNanos);
      return true;
    }

    private void shorten(long nowNanos) {
      if (!deadMessageReceived) {
        expireIn(nowNanos, Math.max(refutationNanos(), deadlineNanos() - nowNanos));
      }
    }

    private void onOverdue(long nowNanos) {
      overdue = context.timers.at(nowNanos + minNanos, this::onOverdue);
      SwimMember suspect = context.table.get(raised.node());
      if (suspect != null
          && confirmations() < confirmationsExpected
          && !context.delegate.isRestarting(nowNanos, suspect)) {
        pingIndirectly(nowNanos, suspect);
      }
    }

    private void pingIndirectly(long nowNanos, SwimMember suspect) {
      SwimConfig.Probe probe = context.config.probe();
      PendingPing ping = pings.add(suspect.name(), suspect.address());
      ping.whenAcked((now, from, ack) -> ping.end());
      // Paceline peers nack within this member's probe interval, and Serf agents within the
      // profile's.
      long nackNanos =
          Math.max(
              context.tuningOf(context.localMember()).probeIntervalNanos(context.config),
              probe.interval().toNanos());
      // An indirect ping takes two round trips.
      long waitNanos = nackNanos + 2 * pings.roundTrips().timeoutNanos(suspect.name());
      ping.timeoutAt(nowNanos + waitNanos, now -> onNoAck(now, ping));
      for (SwimMember helper : alivePeers(probe.indirectChecks())) {
        context.out.packet(helper.address(), List.of(ping.indirect(true)), false);
      }
    }

    private void onNoAck(long nowNanos, PendingPing ping) {
      ping.end();
      int counted = Math.min(ping.nacks(), confirmationsExpected);
      if (of(raised.node()) == this && counted > nacks) {
        nacks = counted;
        shorten(nowNanos);
        String detail = progress().concat(", by nacks");
        context.addToHistory(
            nowNanos,
            raised.node(),
            SuspicionEvent.Kind.CONFIRMED,
            raised.incarnation(),
            "",
            detail);
      }
    }

    /**
     * Handles a peer's report that the suspect is dead. If the minimum refutation period has not
     * yet elapsed, the timer is rescheduled to fire when it does.
     *
     * @return whether declaring the member dead must be deferred
     */
    boolean deferDeadMessage(long nowNanos) {
      long leftNanos = startNanos + refutationNanos() - nowNanos;
      if (leftNanos > 0 && !deadMessageReceived) {
        deadMessageReceived = true;
        expireIn(nowNanos, leftNanos);
      }
      return leftNanos > 0;
    }

    private void expireIn(long nowNanos, long leftNanos) {
      expiry.cancel();
      reminder.cancel();
      expiry = timeoutAt(nowNanos + leftNanos);
      reminder = firstReminder(nowNanos, leftNanos);
    }

    private DeadlineQueue.Timer firstReminder(long nowNanos, long leftNanos) {
      // Clamp to zero, because a deadline in the past would be mistaken for a process stall.
      long waitNanos = Math.max(0, leftNanos - REMINDERS * reminderIntervalNanos);
      return context.timers.at(nowNanos + waitNanos, this::onReminderDue);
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

    /** Returns a human-readable count of received versus expected confirmations. */
    String progress() {
      return "confirmation " + confirmations() + " of " + confirmationsExpected;
    }

    private DeadlineQueue.Timer timeoutAt(long dueNanos) {
      return context.timers.at(dueNanos, now -> onDue(now, dueNanos));
    }

    /** A late member waits longer for a refutation, as it does for an ack (rule M5). */
    private void onDue(long nowNanos, long dueNanos) {
      long waitNanos = context.health.postponementNanos(nowNanos, dueNanos);
      if (waitNanos > 0) {
        reminder.cancel();
        expiry = context.timers.at(nowNanos + waitNanos, now -> onDue(now, dueNanos));
      } else {
        onTimeout(nowNanos);
      }
    }

    /**
     * Expires the suspicion, or restarts it if it is uncorroborated and the local member has been
     * lagging (rules M5 and M6). In that case the refutation may still be in the local input queue,
     * or may have been lost in a partition that has just healed. The restarts cannot go on forever:
     * once all peers are suspect, no nacks are expected, so no more lag is detected.
     */
    private void onTimeout(long nowNanos) {
      if (lagged.getAsBoolean() && !isCorroborated()) {
        drop(raised.node());
        running.put(raised.node(), new Timer(nowNanos, raised, context.health.watchForLag(false)));
      } else {
        onExpired.accept(raised.node(), nowNanos);
      }
    }

    /**
     * Returns whether even a lagging member may act on this suspicion. It needs all expected
     * confirmations, because two slow members that sweep will confirm each other's suspicions. One
     * nack is enough, because it shows that this member reads its input in time.
     */
    private boolean isCorroborated() {
      return deadMessageReceived
          || nacks > 0
          || (confirmedOnce && confirmations() == confirmationsExpected);
    }

    private void onReminderDue(long nowNanos) {
      SwimMember member = context.table.get(raised.node());
      if (member != null && member.state() == SwimState.SUSPECT) {
        remind(member);
      }
      reminder = context.timers.at(nowNanos + reminderIntervalNanos, this::onReminderDue);
    }

    /**
     * Resends the suspicion on behalf of the original accuser. If it carried the local member's
     * name, peers would count it as a confirmation.
     */
    private void remind(SwimMember suspect) {
      Suspect original = new Suspect(suspect.incarnation(), suspect.name(), raised.from());
      for (SwimMember member : alivePeers(context.config.gossip().nodes())) {
        context.out.packet(member.address(), List.of(original), false);
      }
      // The accuser always reminds the suspect, because no peer may have heard of the suspicion.
      if (context.isLocal(raised.from()) || context.shouldRetry()) {
        context.out.packet(
            suspect.address(), List.of(suspect.suspectOrDeadMessage(context.localName)), false);
      }
    }

    private void cancel() {
      expiry.cancel();
      reminder.cancel();
      overdue.cancel();
    }

    /** Accusers and nacks are not added up, because they may be the same peers. */
    private int confirmations() {
      return Math.max(accusers.size() - 1, nacks);
    }

    private long deadlineNanos() {
      return startNanos
          + SwimMath.suspicionTimeoutNanos(
              confirmations(), confirmationsExpected, minNanos, maxNanos);
    }
  }
}
