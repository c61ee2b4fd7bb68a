package io.paceline.gossip.internal.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.PeerAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A delegate that sends nothing and records each call as one line. */
final class RecordingDelegate implements SwimDelegate {
  static final Bytes SERF_META = Bytes.utf8("serf");

  final List<String> callbacks = new ArrayList<>();
  final List<String> rememberedDead = new ArrayList<>();
  @Nullable SwimMember remembered;
  Tuning tuning = Tuning.NONE;
  MemberKind kind = MemberKind.MEMBERLIST;
  Bytes state = Bytes.EMPTY;
  Bytes ackPayload = Bytes.utf8("payload");

  @Override
  public Bytes localState(long nowNanos) {
    return state;
  }

  @Override
  public void mergeState(long nowNanos, Bytes merged, boolean join) {
    callbacks.add("state " + merged.utf8());
  }

  @Override
  public void fill(long nowNanos, PacketBuilder packet) {}

  @Override
  public boolean hasBroadcasts() {
    return false;
  }

  @Override
  public Bytes ackPayload() {
    return ackPayload;
  }

  @Override
  public void onPingAcked(long nowNanos, SwimMember peer, long rttNanos, Bytes payload) {
    callbacks.add("acked " + peer.name() + " after " + rttNanos / 1_000_000 + " ms");
  }

  @Override
  public void onJoined(long nowNanos, SwimMember member) {
    callbacks.add("joined " + member.name());
  }

  @Override
  public void onUpdated(long nowNanos, SwimMember before, SwimMember member) {
    callbacks.add("updated " + member.name() + " " + member.state());
  }

  @Override
  public void onSuspicionConfirmed(long nowNanos, SwimMember member) {
    callbacks.add("confirmed " + member.name());
  }

  @Override
  public void onDown(long nowNanos, SwimMember member) {
    callbacks.add("down " + member.name() + " " + member.state());
  }

  @Override
  public @Nullable SwimMember remembered(String name) {
    return remembered != null && remembered.name().equals(name) ? remembered : null;
  }

  @Override
  public Tuning tuningOf(Bytes meta) {
    return tuning;
  }

  @Override
  public boolean isRememberedDead(String name) {
    return rememberedDead.contains(name);
  }

  @Override
  public void onNameLost(long nowNanos, PeerAddress winner) {
    callbacks.add("name lost to " + winner);
  }

  @Override
  public void onPushPullDone(boolean merged) {}

  @Override
  public MemberKind kindOf(Bytes meta) {
    return meta.equals(SERF_META) ? MemberKind.MEMBERLIST : kind;
  }
}
