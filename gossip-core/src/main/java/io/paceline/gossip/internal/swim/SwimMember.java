package io.paceline.gossip.internal.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;

/**
 * An immutable snapshot of a member's SWIM state.
 *
 * @param pushPullNode the member's push/pull entry, with the highest incarnation seen in any
 *     accepted message
 * @param stateSinceNanos when the state last changed, in engine time
 * @param crashed whether the member is suspect and there is evidence that it crashed; see {@link
 *     CrashDetector}
 */
public record SwimMember(PushPullNode pushPullNode, long stateSinceNanos, boolean crashed) {

  public SwimMember(
      String name,
      PeerAddress address,
      Bytes meta,
      Versions versions,
      long incarnation,
      SwimState state,
      long stateSinceNanos) {
    this(
        new PushPullNode(name, address, meta, incarnation, state, versions),
        stateSinceNanos,
        false);
  }

  public String name() {
    return pushPullNode.name();
  }

  public PeerAddress address() {
    return pushPullNode.address();
  }

  /** Returns the member's encoded tags. */
  public Bytes meta() {
    return pushPullNode.meta();
  }

  public Versions versions() {
    return pushPullNode.versions();
  }

  public long incarnation() {
    return pushPullNode.incarnation();
  }

  public SwimState state() {
    return pushPullNode.state();
  }

  /**
   * Returns a message telling this member that it is considered suspect or dead, so that it can
   * refute the claim. The message mentions no other members except the sender, because the address
   * may now belong to a different process.
   *
   * @param accuser the sender's name
   */
  Message suspectOrDeadMessage(String accuser) {
    return switch (state()) {
      case SUSPECT, ALIVE -> new Suspect(incarnation(), name(), accuser);
      case DEAD -> new Dead(incarnation(), name(), accuser);
      case LEFT -> new Dead(incarnation(), name(), name());
    };
  }

  SwimMember withState(SwimState newState, long newIncarnation, long nowNanos) {
    return new SwimMember(
        name(), address(), meta(), versions(), newIncarnation, newState, nowNanos);
  }

  /** Returns an alive message describing this member. */
  Alive aliveMessage() {
    return new Alive(incarnation(), name(), address(), meta(), versions());
  }
}
