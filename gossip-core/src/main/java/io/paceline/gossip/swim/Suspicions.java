package io.paceline.gossip.swim;

import io.paceline.gossip.message.Suspect;
import io.paceline.gossip.message.SwimState;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The running suspicions, at most one for each member. */
final class Suspicions {
  private final SwimCore core;
  private final SuspicionReminders reminders;
  private final ObjLongConsumer<String> onExpired;
  private final Map<String, SuspicionTimer> running = new HashMap<>(); // looked up, never iterated

  /**
   * @param onExpired gets the suspect and the time
   */
  Suspicions(SwimCore core, ObjLongConsumer<String> onExpired) {
    this.core = core;
    this.reminders = new SuspicionReminders(core);
    this.onExpired = onExpired;
  }

  @Nullable SuspicionTimer of(String node) {
    return running.get(node);
  }

  void begin(long nowNanos, Suspect suspect) {
    int n = core.clusterSize();
    SwimConfig.Suspicion config = core.config().suspicion();
    long minNanos =
        SwimMath.suspicionMinNanos(
            config.multiplier(), n, core.config().probe().interval().toNanos());
    String node = suspect.node();
    BooleanSupplier lagged = core.health().watchForLag();
    SuspicionTimer suspicion =
        new SuspicionTimer(
            suspect.from(),
            core.uses(Mechanism.LHA_SUSPICION)
                ? SwimMath.confirmationsExpected(config.multiplier(), n)
                : 0,
            minNanos,
            config.timeoutMaxMultiplier() * minNanos,
            nowNanos,
            core.timers(),
            now -> onTimeout(now, suspect, lagged.getAsBoolean()),
            reminders,
            firstAccuser -> onReminder(node, firstAccuser));
    running.put(node, suspicion);
  }

  /**
   * The refutation may be waiting in the input of a lagging member, so it starts over (ADR 50).
   * That ends at the latest when all peers are suspect, because then no nack is due.
   */
  private void onTimeout(long nowNanos, Suspect suspect, boolean lagged) {
    SuspicionTimer suspicion = running.get(suspect.node());
    boolean unconfirmed = suspicion != null && suspicion.isUnconfirmed();
    if (lagged && unconfirmed && core.uses(Mechanism.LAG_AWARE_SUSPICION)) {
      drop(suspect.node());
      begin(nowNanos, suspect);
    } else {
      onExpired.accept(suspect.node(), nowNanos);
    }
  }

  private void onReminder(String node, String firstAccuser) {
    SwimMember member = core.table().get(node);
    if (member != null
        && member.state() == SwimState.SUSPECT
        && core.uses(Mechanism.SUSPICION_REMINDERS)) {
      reminders.remind(member, firstAccuser);
    }
  }

  void drop(String node) {
    SuspicionTimer suspicion = running.remove(node);
    if (suspicion != null) {
      suspicion.cancel();
    }
  }
}
