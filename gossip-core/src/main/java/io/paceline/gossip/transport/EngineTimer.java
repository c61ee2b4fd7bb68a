package io.paceline.gossip.transport;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.paceline.common.concurrent.LoggedTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The engine's only timer, rescheduled after every batch of inputs. Confined to the event loop.
 *
 * <p>A timer that fires late means that this process was paused, for example by garbage collection,
 * a suspended machine or a busy host. Acks may be waiting in the socket. If the engine handled the
 * deadline first, it would suspect members whose ack has already arrived. So before a late deadline
 * is reported, the sockets are drained.
 *
 * <p>Netty's loop alternates between one pass over the sockets and the tasks that are due, and a
 * task that is scheduled by a task runs only after the next pass. A round of draining is such a
 * task; it is repeated until a pass reads no datagram. {@link #ROUNDS_MAX} limits the number of
 * rounds, because a flood must not postpone deadlines indefinitely.
 */
public final class EngineTimer {
  /** A longer delay than this indicates a pause. */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int ROUNDS_MAX = 256;
  private static final long NEVER = Long.MAX_VALUE;

  private final EventLoop loop;
  private final LongSupplier nextDeadline;
  private final Runnable onDeadline;

  private @Nullable Future<?> armed;
  private long armedAtNanos;
  private boolean draining;
  private boolean active;

  public EngineTimer(EventLoop loop, LongSupplier nextDeadline, Runnable onDeadline) {
    this.loop = loop;
    this.nextDeadline = nextDeadline;
    this.onDeadline = onDeadline;
  }

  /**
   * Sets the timer to the engine's next deadline. A timer that is set for an earlier deadline is
   * canceled, because the timeout of each acked ping would otherwise wake an idle member.
   */
  public void arm() {
    long deadline = nextDeadline.getAsLong();
    if (draining || deadline == NEVER || (armed != null && armedAtNanos == deadline)) {
      return;
    }
    if (armed != null) {
      armed.cancel(false);
    }
    armedAtNanos = deadline;
    long delayNanos = Math.max(0, deadline - System.nanoTime());
    armed = loop.schedule(LoggedTask.of(this::onFired), delayNanos, TimeUnit.NANOSECONDS);
  }

  /** Records that data was read from a socket in this pass of the loop. */
  public void onSocketActivity() {
    active = true;
  }

  private void onFired() {
    armed = null;
    if (System.nanoTime() - armedAtNanos > LATE_NANOS) {
      draining = true;
      active = false;
      drain(ROUNDS_MAX);
    } else {
      onDeadline.run();
    }
  }

  private void drain(int rounds) {
    loop.schedule(LoggedTask.of(() -> onDrained(rounds - 1)), 1, TimeUnit.NANOSECONDS);
  }

  private void onDrained(int roundsLeft) {
    if (active && roundsLeft > 0) {
      active = false;
      drain(roundsLeft);
    } else {
      draining = false;
      onDeadline.run();
    }
  }

  void stop() {
    draining = true; // prevents rearming
    if (armed != null) {
      armed.cancel(false);
    }
  }
}
