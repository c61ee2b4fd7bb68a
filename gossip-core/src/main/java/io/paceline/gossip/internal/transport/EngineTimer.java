package io.paceline.gossip.internal.transport;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.paceline.common.internal.concurrent.LoggedTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The engine's only timer, rescheduled after every batch of inputs. Confined to the event loop.
 *
 * <p>If the timer fires late, the process was paused, for example by garbage collection, a machine
 * suspend or a busy host. Acks may have piled up in the socket meanwhile, and handling the deadline
 * first would make the engine suspect members that have already responded. A late timer therefore
 * drains the sockets before notifying the engine.
 *
 * <p>Netty's event loop alternates between polling sockets and running due tasks, so a task
 * scheduled from within another task runs only after the next poll. Draining works by rescheduling
 * a task until a poll reads no datagrams. {@link #MAX_ROUNDS} caps the number of rounds, so that a
 * packet flood cannot postpone deadlines indefinitely.
 */
final class EngineTimer {
  /** How late the timer must fire for the delay to count as a process pause. */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int MAX_ROUNDS = 256;
  private static final long NEVER = Long.MAX_VALUE;
  private static final long UNUSED_PERIOD_NANOS = TimeUnit.DAYS.toNanos(1);

  private final EventLoop loop;
  private final LongSupplier nextDeadline;
  private final Runnable onDeadline;

  private @Nullable Future<?> armed;
  private long armedAtNanos;
  private boolean draining;
  private boolean active;

  EngineTimer(EventLoop loop, LongSupplier nextDeadline, Runnable onDeadline) {
    this.loop = loop;
    this.nextDeadline = nextDeadline;
    this.onDeadline = onDeadline;
  }

  /**
   * Sets the timer to the engine's next deadline. The existing timer is canceled even if it is due
   * sooner; otherwise an idle member would wake up for the timeouts of pings that were already
   * acked.
   */
  void arm() {
    long deadline = nextDeadline.getAsLong();
    if (draining || deadline == NEVER || (armed != null && armedAtNanos == deadline)) {
      return;
    }
    disarm(); // if scheduling runs out of memory, the next batch must try again
    armedAtNanos = deadline;
    long delayNanos = Math.max(0, deadline - System.nanoTime());
    // The task runs only once, but tracing agents hand the current trace on to a one-shot task.
    // Each run arms the next, so the engine and its listeners would stay in that trace.
    armed =
        loop.scheduleWithFixedDelay(
            LoggedTask.of(this::onFired), delayNanos, UNUSED_PERIOD_NANOS, TimeUnit.NANOSECONDS);
  }

  private void disarm() {
    if (armed != null) {
      armed.cancel(false);
      armed = null;
    }
  }

  /** Records that data was read from a socket during the current event loop iteration. */
  void onSocketActivity() {
    active = true;
  }

  private void onFired() {
    disarm();
    if (System.nanoTime() - armedAtNanos > LATE_NANOS) {
      drain(MAX_ROUNDS);
    } else {
      onDeadline.run();
    }
  }

  private void drain(int rounds) {
    active = false;
    loop.schedule(LoggedTask.of(() -> onDrained(rounds - 1)), 1, TimeUnit.NANOSECONDS);
    draining = true; // only now, because scheduling may run out of memory
  }

  private void onDrained(int roundsLeft) {
    draining = false;
    if (active && roundsLeft > 0) {
      drain(roundsLeft);
    } else {
      onDeadline.run();
    }
  }

  void stop() {
    draining = true; // prevents rearming
    disarm();
  }
}
