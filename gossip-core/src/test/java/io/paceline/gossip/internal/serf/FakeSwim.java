package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import io.paceline.gossip.internal.swim.SwimMember;
import io.paceline.gossip.internal.swim.SwimView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A fake SWIM layer that lets tests control the member table and records calls from the Serf layer.
 */
final class FakeSwim implements SwimView {
  record Dialed(PeerAddress peer, boolean join) {}

  record Sent(PeerAddress to, Bytes body) {}

  final List<Dialed> dialed = new ArrayList<>();
  final List<Sent> sent = new ArrayList<>();

  /** The pings sent so far. Members listed in {@code silent} do not ack them. */
  final List<String> pinged = new ArrayList<>();

  final Set<String> silent = new HashSet<>();
  PushPullOutcome lastPushPull = PushPullOutcome.IGNORED;
  boolean leaveSpread;
  boolean joinPending;
  boolean left;

  private final String localName;
  private final DeadlineQueue timers = new DeadlineQueue();
  private final Map<String, SwimMember> members = new LinkedHashMap<>();
  private @Nullable SerfProtocol delegate;

  FakeSwim(String localName) {
    this.localName = localName;
  }

  void start(SerfProtocol newDelegate) {
    delegate = newDelegate;
    up(0, localName, Bytes.EMPTY);
  }

  private SerfProtocol delegate() {
    return Objects.requireNonNull(delegate, "not started");
  }

  // ---- test controls ----

  void up(long nowNanos, String name, Bytes meta) {
    up(nowNanos, name, meta, Versions.SERF);
  }

  void up(long nowNanos, String name, Bytes meta, Versions versions) {
    SwimMember known = members.get(name);
    long incarnation = known == null ? 1 : known.incarnation() + 1;
    SwimMember member =
        new SwimMember(
            name, TestSerf.address(name), meta, versions, incarnation, SwimState.ALIVE, nowNanos);
    members.put(name, member);
    delegate().onJoined(nowNanos, member);
  }

  void update(long nowNanos, String name, Bytes meta, SwimState state) {
    SwimMember before = get(name);
    SwimMember member = moved(before, meta, state, nowNanos);
    members.put(name, member);
    delegate().onUpdated(before, member);
  }

  void suspect(long nowNanos, String name) {
    update(nowNanos, name, get(name).meta(), SwimState.SUSPECT);
  }

  void down(long nowNanos, String name, SwimState state) {
    SwimMember member = moved(get(name), get(name).meta(), state, nowNanos);
    members.put(name, member);
    delegate().onDown(nowNanos, member);
  }

  /**
   * Simulates a refutation by incrementing the local incarnation without notifying the delegate.
   */
  void refute() {
    SwimMember local = local();
    members.put(localName, moved(local, local.meta(), local.state(), local.stateSinceNanos()));
  }

  private static SwimMember moved(SwimMember from, Bytes meta, SwimState state, long nowNanos) {
    return new SwimMember(
        from.name(),
        from.address(),
        meta,
        from.versions(),
        from.incarnation() + 1,
        state,
        nowNanos);
  }

  SwimMember get(String name) {
    return Objects.requireNonNull(members.get(name), () -> name + " is unknown");
  }

  // ---- calls from the Serf layer ----

  @Override
  public SwimMember local() {
    return get(localName);
  }

  @Override
  public void pushPull(long nowNanos, PeerAddress peer, boolean join, PushPullOutcome outcome) {
    lastPushPull = outcome;
    dialed.add(new Dialed(peer, join));
  }

  @Override
  public void pingFormer(
      long nowNanos, String name, PeerAddress address, DeadlineQueue.Action onAck) {
    pinged.add(name + " at " + address);
    if (!silent.contains(name)) {
      onAck.run(nowNanos);
    }
  }

  @Override
  public void leave(long nowNanos) {
    left = true;
    down(nowNanos, localName, SwimState.LEFT);
  }

  @Override
  public boolean isJoinPending() {
    return joinPending;
  }

  @Override
  public boolean isLeaveBroadcastDone() {
    return leaveSpread;
  }

  @Override
  public void sendUser(PeerAddress to, Bytes body) {
    sent.add(new Sent(to, body));
  }

  @Override
  public void sendUserBatch(PeerAddress to, List<Bytes> bodies) {
    bodies.forEach(body -> sendUser(to, body));
  }

  @Override
  public DeadlineQueue timers() {
    return timers;
  }
}
