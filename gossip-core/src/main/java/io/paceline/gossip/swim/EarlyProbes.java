package io.paceline.gossip.swim;

import io.paceline.gossip.message.SwimState;
import org.jspecify.annotations.Nullable;

/**
 * Selects a suspect to probe ahead of schedule after a peer has suspected it. Lifeguard shortens a
 * suspicion only on independent confirmations. With the regular probe order and six members, about
 * one crash in six stays unconfirmed and is detected seconds later. A healthy suspect also learns
 * of the suspicion sooner, because the ping carries it.
 *
 * <p>To keep a large cluster from flooding the suspect, members take part at random: about {@value
 * #PROBERS_PER_CONFIRMATION} for each expected confirmation. At most every second probe is an early
 * one, so that forged suspicions cannot starve regular probes.
 */
final class EarlyProbes {
  private static final int PROBERS_PER_CONFIRMATION = 3;

  private final SwimCore core;
  private @Nullable String wanted;
  private boolean justTaken;
  private boolean requested;

  EarlyProbes(SwimCore core) {
    this.core = core;
  }

  /** Records that a peer has begun to suspect a member. */
  void onSuspected(String member) {
    int n = core.clusterSize();
    int confirmations = SwimMath.confirmationsExpected(core.config.suspicion().multiplier(), n);
    if (core.random.nextInt(n) < PROBERS_PER_CONFIRMATION * confirmations) {
      wanted = member; // replaces an older suspect: one slot is enough
      requested = false;
    }
  }

  /** Records that the layer above has asked for a probe while another round was running. */
  void onRequested(String member) {
    wanted = member;
    requested = true;
  }

  /** Returns the member to probe now, or null if a regular probe is due. */
  @Nullable SwimMember take() {
    String name = wanted;
    if (name == null || justTaken) {
      justTaken = false;
      return null;
    }
    wanted = null;
    SwimMember member = core.table.get(name);
    justTaken =
        member != null && (requested ? member.state().isUp() : member.state() == SwimState.SUSPECT);
    return justTaken ? member : null;
  }
}
