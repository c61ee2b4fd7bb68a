package io.paceline.simulator;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineMetrics;
import io.paceline.gossip.internal.engine.GossipEngine;
import io.paceline.gossip.internal.engine.Outbox;
import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.gossip.internal.swim.CloseReason;
import io.paceline.gossip.internal.swim.StreamId;
import io.paceline.gossip.internal.swim.SuspicionRecord;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** An engine that records its inputs and lets tests control its outbox. */
final class FakeEngine implements GossipEngine {
  final VirtualNode node;
  final Outbox out;
  final List<String> inputs = new ArrayList<>();
  List<Member> members = List.of();
  long incarnation = 1;
  CatalogSnapshot catalog = new SnapshotBuilder().snapshot();
  long deadline = Long.MAX_VALUE;
  Consumer<Outbox> onCommand = _ -> {};
  boolean answersStreams;
  boolean ignoresDeadlines;

  FakeEngine(VirtualNode node, Outbox out) {
    this.node = node;
    this.out = out;
  }

  static Member member(String name, MemberStatus status, boolean suspect, long incarnation) {
    PeerAddress address = new PeerAddress(InetAddress.getLoopbackAddress(), 1);
    return Members.of(name, address, Map.of(), status, suspect, Versions.SERF, incarnation);
  }

  @Override
  public void start(long nowNanos) {
    inputs.add("start");
  }

  @Override
  public void onPacket(long nowNanos, PeerAddress from, List<Message> parts) {
    for (Message message : parts) {
      inputs.add(message.type() + " from " + from);
    }
  }

  @Override
  public void onStream(long nowNanos, StreamId stream, Message message) {
    inputs.add(message.type() + (stream.outgoing() ? " as answer" : " as request"));
    if (answersStreams && !stream.outgoing()) {
      out.reply(stream, message);
    }
  }

  @Override
  public void onStreamClosed(long nowNanos, StreamId stream, CloseReason reason) {
    inputs.add((stream.outgoing() ? "own" : "peer's") + " stream closed: " + reason);
  }

  @Override
  public void onCommand(long nowNanos, Command command) {
    inputs.add("command");
    onCommand.accept(out);
  }

  @Override
  public void onResolved(long nowNanos, String seed, List<PeerAddress> addresses) {
    inputs.add("resolved " + seed + " to " + addresses);
  }

  @Override
  public void onDeadline(long nowNanos) {
    inputs.add("deadline");
    if (!ignoresDeadlines) {
      deadline = Long.MAX_VALUE;
    }
  }

  @Override
  public long nextDeadline() {
    return deadline;
  }

  @Override
  public List<Member> members() {
    return members;
  }

  @Override
  public Member localMember() {
    return member(node.name(), MemberStatus.ALIVE, false, incarnation);
  }

  @Override
  public CatalogSnapshot catalog() {
    return catalog;
  }

  @Override
  public EngineMetrics metrics() {
    throw new UnsupportedOperationException("this engine has no metrics");
  }

  @Override
  public boolean seemsIsolated() {
    return false;
  }

  @Override
  public List<String> problems() {
    return List.of();
  }

  @Override
  public List<String> blockedPeers(Transport transport) {
    return List.of();
  }

  @Override
  public List<SuspicionRecord> suspicionHistory(String member) {
    return List.of();
  }

  @Override
  public Map<String, Long> measuredRoundTripNanos() {
    return Map.of();
  }

  @Override
  public Map<String, Coordinate> coordinates() {
    return Map.of();
  }

  @Override
  public Set<String> membersWithCoordinate() {
    return Set.of();
  }
}
