package io.paceline.simulator;

/** An event scheduled for a point in virtual time. */
abstract class ScheduledEvent {
  static final int NOT_SCHEDULED = -1;

  long atNanos;
  long sequence;

  /** The handle that the heap uses to find this event when rescheduling it. */
  int ticket = NOT_SCHEDULED;

  /** Runs the event. Called once each time it comes due. */
  abstract void fire();

  final boolean isScheduled() {
    return ticket != NOT_SCHEDULED;
  }

  /** An event that runs a {@code Runnable}. */
  static final class Task extends ScheduledEvent {
    private final Runnable code;

    Task(Runnable code) {
      this.code = code;
    }

    @Override
    void fire() {
      code.run();
    }
  }
}
