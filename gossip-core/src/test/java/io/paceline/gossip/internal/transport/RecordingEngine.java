package io.paceline.gossip.internal.transport;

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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A scriptable engine that records its inputs. */
final class RecordingEngine implements GossipEngine {
  /** The engine's inputs, in order. Thread-safe. */
  final List<Object> inputs = new CopyOnWriteArrayList<>();

  final Outbox out;
  volatile long deadline = Long.MAX_VALUE;
  volatile BiConsumer<PeerAddress, Message> onMessage = (from, message) -> {};
  volatile BiConsumer<StreamId, Message> onStream = (stream, message) -> {};
  volatile Consumer<Command> onCommand = command -> {};

  private volatile List<Member> members;

  record Packet(PeerAddress from, Message message) {}

  record Streamed(StreamId stream, Message message) {}

  record Closed(StreamId stream, CloseReason reason) {}

  record Resolved(String seed, List<PeerAddress> addresses) {}

  record Deadline() {}

  RecordingEngine(Outbox out) {
    this.out = out;
    advertise(new PeerAddress(InetAddress.getLoopbackAddress(), 1));
  }

  void advertise(PeerAddress address) {
    members =
        List.of(Members.of("a", address, Map.of(), MemberStatus.ALIVE, false, Versions.SERF, 1));
  }

  @Override
  public void start(long nowNanos) {}

  @Override
  public void onPacket(long nowNanos, PeerAddress from, List<Message> parts) {
    for (Message message : parts) {
      inputs.add(new Packet(from, message));
      onMessage.accept(from, message);
    }
  }

  @Override
  public void onStream(long nowNanos, StreamId stream, Message message) {
    inputs.add(new Streamed(stream, message));
    onStream.accept(stream, message);
  }

  @Override
  public void onStreamClosed(long nowNanos, StreamId stream, CloseReason reason) {
    inputs.add(new Closed(stream, reason));
  }

  @Override
  public void onCommand(long nowNanos, Command command) {
    inputs.add(command);
    onCommand.accept(command);
  }

  @Override
  public void onResolved(long nowNanos, String seed, List<PeerAddress> addresses) {
    inputs.add(new Resolved(seed, addresses));
  }

  @Override
  public void onDeadline(long nowNanos) {
    inputs.add(new Deadline());
    deadline = Long.MAX_VALUE;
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
    return members.get(0);
  }

  @Override
  public CatalogSnapshot catalog() {
    return EMPTY;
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

  private static final CatalogSnapshot EMPTY = new SnapshotBuilder().snapshot();
}
