package io.paceline.simulator;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.engine.GossipEngine;
import io.paceline.gossip.internal.engine.Outbox;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.CloseReason;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import io.paceline.gossip.internal.swim.StreamId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One run of a node's engine, from start to crash. Delivers inputs, executes outputs and enforces
 * the engine's contract. Not thread-safe.
 */
final class VirtualProcess implements Outbox {
  private final Simulation simulation;
  private final VirtualNode node;
  private final GossipEngine engine;
  private final Backlog backlog;

  private final Map<StreamId, VirtualStream> streams = new LinkedHashMap<>();
  private final List<EngineEvent> events = new ArrayList<>();
  private final Map<String, ServiceInstance> services = new LinkedHashMap<>();
  private long incomingStreams;
  private boolean inTransition;
  private @Nullable CatalogSnapshot catalog;

  VirtualProcess(Simulation simulation, VirtualNode node, SeededRandom random) {
    this.simulation = simulation;
    this.node = node;
    this.backlog = new Backlog(simulation, node, this);
    this.engine = simulation.engines().create(simulation, node, node.lastEpoch(), random, this);
  }

  Backlog backlog() {
    return backlog;
  }

  GossipEngine engine() {
    return engine;
  }

  Collection<ServiceInstance> services() {
    return Collections.unmodifiableCollection(services.values());
  }

  // Inputs

  void start() {
    simulation.started(node);
    simulation.engines().start(engine, begin());
    settle();
  }

  void onPacket(PeerAddress from, List<Message> parts) {
    simulation.receiving(node, parts);
    simulation.cpu().chargePacket(parts);
    engine.onPacket(begin(), from, parts);
    settle();
  }

  void onStream(StreamId id, Message message) {
    simulation.receiving(node, List.of(message));
    simulation.cpu().chargeStream(message);
    engine.onStream(begin(), id, message);
    settle();
  }

  void onStreamClosed(StreamId id, CloseReason reason) {
    engine.onStreamClosed(begin(), id, reason);
    settle();
  }

  void onTimer() {
    long nowNanos = begin();
    if (isDue(nowNanos)) {
      simulation.trace().timer(simulation.nowNanos(), node);
      engine.onDeadline(nowNanos);
      if (isDue(nowNanos)) {
        throw simulation.broken(node, "its deadline is still due after onDeadline");
      }
    }
    settle();
  }

  void command(Command command) {
    long nowNanos = begin();
    try {
      engine.onCommand(nowNanos, command);
    } catch (IllegalArgumentException e) {
      inTransition = false;
      throw e;
    }
    remember(command);
    simulation.onCommand(node, command);
    settle();
  }

  private void onResolved(String seed, List<PeerAddress> addresses) {
    engine.onResolved(begin(), seed, addresses);
    settle();
  }

  private boolean isDue(long nowNanos) {
    long deadline = engine.nextDeadline();
    return deadline != DeadlineQueue.NONE && deadline - nowNanos <= 0;
  }

  private void remember(Command command) {
    if (command instanceof Command.Register register) {
      services.put(register.instance().id(), register.instance());
    } else if (command instanceof Command.Deregister deregister) {
      services.remove(deregister.id());
    } else if (command instanceof Command.Leave) {
      node.markLeaveRequested();
    }
  }

  private long begin() {
    inTransition = true;
    return node.localNanos();
  }

  /** Reports the effects of an input to the checkers and schedules the next wake-up. */
  private void settle() {
    inTransition = false;
    long deadline = engine.nextDeadline();
    if (deadline != DeadlineQueue.NONE) {
      node.wakeAt(deadline);
    }
    if (!events.isEmpty()) {
      List<EngineEvent> onEvent = List.copyOf(events);
      events.clear();
      onEvent.forEach(this::emit);
    }
    if (simulation.checksEvents()) {
      compareCatalog();
      simulation.settled(node);
    }
  }

  private void emit(EngineEvent event) {
    simulation.onEvent(node, event);
    if (event instanceof EngineEvent.LeaveFinished) {
      simulation.after(0, this::finishLeave);
    } else if (event instanceof EngineEvent.EpochChosen chosen) {
      node.remember(chosen.epoch());
    } else if (event instanceof EngineEvent.NameLost) {
      throw simulation.broken(node, "gives up its name, which no other node uses");
    }
  }

  private void finishLeave() {
    if (node.runs(this)) {
      node.finishLeave();
    }
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged value is the same object
  private void compareCatalog() {
    CatalogSnapshot before = catalog;
    CatalogSnapshot after = engine.catalog();
    if (after != before) {
      catalog = after;
      simulation.viewsChanged();
      if (before != null) {
        simulation.catalogChanged(node, before, after);
      }
    }
  }

  // Streams

  /** Accepts an inbound stream and assigns it an ID. */
  StreamId accept(VirtualStream stream) {
    StreamId id = new StreamId(false, ++incomingStreams);
    streams.put(id, stream);
    return id;
  }

  /** Delivers a stream message whose sender does not read the reply. */
  void onOneWayStream(Message message) {
    onStream(new StreamId(false, ++incomingStreams), message);
  }

  void forget(StreamId id) {
    streams.remove(id);
  }

  int openStreams() {
    return streams.size();
  }

  List<VirtualStream> keptStreams() {
    return streams.values().stream().filter(VirtualStream::isKept).toList();
  }

  void cutStreams(boolean systemAnswers) {
    List<VirtualStream> cut = List.copyOf(streams.values());
    streams.clear();
    cut.forEach(stream -> stream.crashed(node, systemAnswers));
  }

  // Outputs

  @Override
  public void packet(PeerAddress to, List<Message> parts, boolean checksum) {
    requireTransition();
    if (parts.isEmpty()) {
      throw simulation.broken(node, "it sends an empty packet");
    }
    simulation.sent(node, parts);
    simulation.cpu().chargePacket(parts);
    List<Message> sent =
        simulation.hasForger()
            ? parts.stream().map(part -> simulation.intercept(node, part)).toList()
            : parts;
    backlog.send(parts.get(0), () -> simulation.network().send(node, to, sent, checksum));
  }

  @Override
  public void openStream(StreamId stream, PeerAddress to, Message first) {
    requireTransition();
    if (!stream.outgoing() || streams.containsKey(stream)) {
      throw simulation.broken(node, "it opens " + stream + ", which is not a new outgoing stream");
    }
    VirtualStream opened = simulation.network().stream(node, stream, to);
    streams.put(stream, opened);
    simulation.cpu().chargeStream(first);
    backlog.send(first, () -> opened.open(simulation.intercept(node, first)));
  }

  @Override
  public void keepStream(StreamId stream) {
    requireTransition();
    VirtualStream open = streams.get(stream);
    if (open != null) {
      open.keep(stream);
    }
  }

  @Override
  public void reply(StreamId stream, Message message) {
    requireTransition();
    if (stream.outgoing()) {
      throw simulation.broken(node, "it replies on its own " + stream);
    }
    VirtualStream open = streams.get(stream);
    // The stream may have failed since the request arrived.
    if (open != null) {
      simulation.cpu().chargeStream(message);
      open.reply(simulation.intercept(node, message));
    }
  }

  @Override
  public void closeStream(StreamId stream) {
    requireTransition();
    VirtualStream open = streams.get(stream);
    if (open != null) {
      open.close(stream);
    }
  }

  @Override
  public void event(EngineEvent event) {
    requireTransition();
    simulation.cpu().chargeEvent();
    events.add(event);
  }

  @Override
  public void resolve(String seed) {
    requireTransition();
    simulation.after(
        Simulation.RESOLVE_NANOS,
        () -> {
          if (node.runs(this)) {
            List<PeerAddress> addresses = simulation.resolve(node, seed);
            node.whenAwake(() -> onResolved(seed, addresses));
          }
        });
  }

  /** Fails the run on a protocol error, which only a {@link Forger} should be able to cause. */
  @Override
  public void fault(String kind, PeerAddress peer, String detail) {
    if (!simulation.hasForger()) {
      throw simulation.broken(node, "it reports a fault of " + peer + ": " + kind);
    }
  }

  private void requireTransition() {
    if (!inTransition) {
      throw simulation.broken(node, "its engine acts without an input");
    }
  }
}
