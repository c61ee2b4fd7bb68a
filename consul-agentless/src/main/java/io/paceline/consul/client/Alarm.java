package io.paceline.consul.client;

import io.paceline.catalog.Subscription;
import org.jspecify.annotations.Nullable;

/** A timer of an engine that can be set again and again. It belongs to the driver's thread. */
public final class Alarm {
  private final ConsulDriver driver;
  private final Runnable task;
  private @Nullable Subscription timer;
  private long dueAt;

  /** Creates an alarm that is not set. */
  public Alarm(ConsulDriver driver, Runnable task) {
    this.driver = driver;
    this.task = task;
  }

  /** Runs the task after the delay, instead of at the time that was set before. */
  public void set(long delayNanos) {
    cancel();
    dueAt = driver.nanoTime() + delayNanos;
    timer = driver.schedule(Math.max(0, delayNanos), this::ring);
  }

  /** Runs the task after the delay, unless it is due earlier anyway. */
  public void setNoLaterThan(long delayNanos) {
    if (!isSet() || delayNanos < dueAt - driver.nanoTime()) {
      set(delayNanos);
    }
  }

  /** Returns whether the task is waiting for its time. */
  public boolean isSet() {
    return timer != null;
  }

  /** Keeps the task from running, until the alarm is set again. */
  public void cancel() {
    if (timer != null) {
      timer.close();
      timer = null;
    }
  }

  private void ring() {
    timer = null;
    task.run();
  }
}
