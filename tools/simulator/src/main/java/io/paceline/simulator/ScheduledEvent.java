package io.paceline.simulator;

/** Something that happens at a virtual time. */
abstract class ScheduledEvent {
  static final int NOT_SCHEDULED = -1;

  long atNanos;
  long sequence;

  /** By which the heap finds it again, to move it. */
  int ticket = NOT_SCHEDULED;

  /** Does it; called once per time that it was scheduled. */
  abstract void fire();

  final boolean isScheduled() {
    return ticket != NOT_SCHEDULED;
  }

  /** An event that runs some code. */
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
