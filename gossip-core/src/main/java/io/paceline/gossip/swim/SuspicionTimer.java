package io.paceline.gossip.swim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The timer of one suspect (Lifeguard's dynamic suspicion timeout). It starts at the maximum, and
 * each independent confirmation shortens it. The member that raised the suspicion does not count.
 * Near its end it triggers {@link SuspicionReminders}.
 */
final class SuspicionTimer {
  private final long startNanos;
  private final int confirmationsExpected;
  private final long minNanos;
  private final long maxNanos;
  private final List<String> accusers = new ArrayList<>();

  private final DeadlineQueue timers;
  private final DeadlineQueue.Action onExpired;
  private final SuspicionReminders reminders;
  private final Consumer<String> onReminder;

  private DeadlineQueue.Timer expiry;
  private DeadlineQueue.Timer reminderTimer;
  private boolean confirmedOnce;

  /**
   * @param onReminder gets the member that raised the suspicion
   */
  SuspicionTimer(
      String firstAccuser,
      int confirmationsExpected,
      long minNanos,
      long maxNanos,
      long nowNanos,
      DeadlineQueue timers,
      DeadlineQueue.Action onExpired,
      SuspicionReminders reminders,
      Consumer<String> onReminder) {
    this.startNanos = nowNanos;
    this.confirmationsExpected = confirmationsExpected;
    this.minNanos = minNanos;
    this.maxNanos = maxNanos;
    this.accusers.add(firstAccuser);
    this.timers = timers;
    this.onExpired = onExpired;
    this.reminders = reminders;
    this.onReminder = onReminder;
    this.expiry = timers.at(deadlineNanos(), onExpired);
    this.reminderTimer = timers.at(firstReminderNanos(), this::onReminderDue);
  }

  /**
   * Counts a confirmation; false if it is a duplicate or no more are needed. A late confirmation
   * could expire the timer immediately, so time for a few reminders is always left.
   */
  boolean confirm(long nowNanos, String accuser) {
    if (confirmations() >= confirmationsExpected || accusers.contains(accuser)) {
      return false;
    }
    accusers.add(accuser);
    cancel();
    long earliestNanos = nowNanos + reminders.leastNanos();
    long deadlineNanos = deadlineNanos();
    expiry =
        timers.at(deadlineNanos - earliestNanos < 0 ? earliestNanos : deadlineNanos, onExpired);
    // A timer in the past would be counted as a stall.
    long waitNanos = Math.max(0, firstReminderNanos() - nowNanos);
    reminderTimer = timers.at(nowNanos + waitNanos, this::onReminderDue);
    return true;
  }

  /**
   * Whether this is the first confirmation by another member. It is reported even in a cluster that
   * is too small for confirmations to shorten the timeout.
   */
  boolean isFirstConfirmation(String accuser) {
    boolean first = !confirmedOnce && !accuser.equals(accusers.get(0));
    confirmedOnce |= first;
    return first;
  }

  /** Whether confirmations were expected, and none has arrived. */
  boolean isUnconfirmed() {
    return confirmationsExpected > 0 && confirmations() == 0;
  }

  void cancel() {
    expiry.cancel();
    reminderTimer.cancel();
  }

  private void onReminderDue(long nowNanos) {
    onReminder.accept(accusers.get(0));
    reminderTimer = timers.at(nowNanos + reminders.intervalNanos(), this::onReminderDue);
  }

  private long firstReminderNanos() {
    return deadlineNanos() - reminders.spanNanos();
  }

  private int confirmations() {
    return accusers.size() - 1;
  }

  /** The received and expected confirmations, as human-readable text. */
  String progress() {
    return "confirmation " + confirmations() + " of " + confirmationsExpected;
  }

  private long deadlineNanos() {
    return startNanos
        + SwimMath.suspicionTimeoutNanos(
            confirmations(), confirmationsExpected, minNanos, maxNanos);
  }
}
