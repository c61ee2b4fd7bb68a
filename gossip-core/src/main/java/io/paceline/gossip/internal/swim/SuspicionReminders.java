package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.SwimState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resends one suspicion shortly before it expires (our addition, rule M4). In SWIM, a member that
 * misses every copy of a refutation declares a healthy peer dead. So in each of the last {@value
 * #REMINDERS} gossip intervals, we remind the suspect and a few random peers. The suspect refutes
 * if it is alive, and a peer that has already seen the refutation replies with it. Real failures
 * are detected no later, because reminders don't move the deadline.
 */
final class SuspicionReminders {
  static final int REMINDERS = 10;

  private final SwimContext context;
  private final Suspect suspicion;
  private final long intervalNanos;
  private DeadlineQueue.@Nullable Timer next;

  SuspicionReminders(SwimContext context, Suspect suspicion) {
    this.context = context;
    this.suspicion = suspicion;
    this.intervalNanos = context.config.gossip().interval().toNanos();
  }

  /** Schedules the reminders that precede a deadline, replacing any earlier schedule. */
  void scheduleBefore(long nowNanos, long deadlineNanos) {
    cancel();
    // Never schedule a timer in the past, because LocalLag would conclude that we are running late.
    long waitNanos = Math.max(0, deadlineNanos - nowNanos - REMINDERS * intervalNanos);
    next = context.timers.at(nowNanos + waitNanos, this::onDue);
  }

  void cancel() {
    if (next != null) {
      next.cancel();
    }
  }

  private void onDue(long nowNanos) {
    SwimMember suspect = context.table.get(suspicion.node());
    if (suspect != null && suspect.state() == SwimState.SUSPECT) {
      remind(suspect);
    }
    next = context.timers.at(nowNanos + intervalNanos, this::onDue);
  }

  private void remind(SwimMember suspect) {
    // Name the original accuser. If we named ourselves, peers would count it as a confirmation.
    Suspect original = new Suspect(suspect.incarnation(), suspect.name(), suspicion.from());
    for (SwimMember peer : context.sampleAlivePeers(context.config.gossip().nodes())) {
      context.out.packet(peer.address(), List.of(original), false);
    }
    // If every member reminded the suspect, they would flood it, so only a few do (rule M14). The
    // accuser always does, because it may be the only member that knows about the suspicion.
    if (context.isLocal(suspicion.from()) || context.isChosenToSend()) {
      context.out.packet(
          suspect.address(), List.of(suspect.suspectOrDeadMessage(context.localName)), false);
    }
  }
}
