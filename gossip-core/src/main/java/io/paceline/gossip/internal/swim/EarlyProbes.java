package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.SwimState;
import org.jspecify.annotations.Nullable;

/**
 * Selects a member to probe ahead of schedule after a peer suspects it (our addition, rule M4).
 * Lifeguard shortens the suspicion timeout only when other members independently confirm the
 * suspicion. In a six-member cluster, the regular probe order leaves about one crash in six
 * unconfirmed, delaying detection by seconds. Early probes also alert a healthy suspect sooner,
 * because the ping carries the suspicion.
 *
 * <p>To avoid flooding the suspect in a large cluster, only a random subset of members probe early,
 * about {@value #PROBERS_PER_CONFIRMATION} per expected confirmation. Two early probes never run
 * back to back, so forged suspicions cannot starve regular probes.
 */
final class EarlyProbes {
  private static final int PROBERS_PER_CONFIRMATION = 3;

  private final SwimContext context;
  private @Nullable String nextTarget;
  private boolean lastWasEarly;
  private boolean requested;

  EarlyProbes(SwimContext context) {
    this.context = context;
  }

  /** Records that a peer has begun to suspect a member. */
  void onSuspected(String member) {
    int n = context.clusterSize();
    int confirmations = SwimMath.confirmationsExpected(context.config.suspicion().multiplier(), n);
    if (context.random.nextInt(n) < PROBERS_PER_CONFIRMATION * confirmations) {
      // Overwrite any earlier suspect; tracking one at a time is enough.
      nextTarget = member;
      requested = false;
    }
  }

  /** Queues a probe that the upper layer requested while another probe was in progress. */
  void onRequested(String member) {
    nextTarget = member;
    requested = true;
  }

  /** Returns the member to probe now, or null if a regular probe is due. */
  @Nullable SwimMember take() {
    String name = nextTarget;
    if (name == null || lastWasEarly) {
      lastWasEarly = false;
      return null;
    }
    nextTarget = null;
    SwimMember member = context.table.get(name);
    lastWasEarly =
        member != null && (requested ? member.state().isUp() : member.state() == SwimState.SUSPECT);
    return lastWasEarly ? member : null;
  }
}
