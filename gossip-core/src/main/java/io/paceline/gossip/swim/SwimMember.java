package io.paceline.gossip.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.Message.Alive;
import io.paceline.gossip.message.Message.Dead;
import io.paceline.gossip.message.Message.Suspect;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.PushPullNode;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.message.Versions;

/**
 * An immutable snapshot of a member's SWIM state.
 *
 * @param shown the member's entry in a push/pull, whose incarnation is the highest that any
 *     accepted message carried
 * @param stateSinceNanos the engine time of the last state change
 * @param crashed whether the member is suspect with evidence of a crash; see {@link CrashReports}
 */
public record SwimMember(PushPullNode shown, long stateSinceNanos, boolean crashed) {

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
    return shown.name();
  }

  public PeerAddress address() {
    return shown.address();
  }

  /** Returns the member's encoded tags. */
  public Bytes meta() {
    return shown.meta();
  }

  public Versions versions() {
    return shown.versions();
  }

  public long incarnation() {
    return shown.incarnation();
  }

  public SwimState state() {
    return shown.state();
  }

  /**
   * Returns the suspect or dead message to send to a member that is not considered alive, so that
   * the member can refute it. The message names no third member, because another process may have
   * the address by now.
   *
   * @param accuser the sender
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

  /** Returns the alive message for the member's known state. */
  Alive aliveMessage() {
    return new Alive(incarnation(), name(), address(), meta(), versions());
  }
}
