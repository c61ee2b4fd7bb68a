package io.paceline.gossip.internal.transport;

import io.netty.channel.EventLoop;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.engine.GossipEngine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The single entry point for engine inputs. If the engine throws, the exception is counted and
 * logged as a bug, and processing continues with the next input. At the end of each batch, the loop
 * publishes any changed state, notifies the owner, flushes datagrams and sets the timer. A failure
 * in one of these steps does not prevent the others from running.
 *
 * <p>Confined to the engine's event loop, except for {@link #submit} and {@link #state}. Inputs
 * received before {@link #start} or after {@link #stop} are dropped.
 */
final class EngineLoop {
  /** An operation to apply to the engine. */
  @FunctionalInterface
  interface Input {
    void apply(GossipEngine engine, long nowNanos);
  }

  private final EventLoop loop;
  private final EngineListener listener;
  private final Faults faults;
  private final EngineTimer timer;
  private final Queue<Runnable> afterPublish = new ArrayDeque<>();

  private @Nullable GossipEngine engine;
  private Runnable flush = () -> {};
  private List<EngineEvent> events = new ArrayList<>();
  private volatile @Nullable EngineSnapshot published;
  private volatile String stopReason = "the node is closed";

  EngineLoop(EventLoop loop, EngineListener listener, Faults faults) {
    this.loop = loop;
    this.listener = listener;
    this.faults = faults;
    this.timer = new EngineTimer(loop, this::nextDeadline, this::onDeadline);
  }

  /**
   * Takes ownership of an engine and starts it.
   *
   * @param flush sends the queued datagrams at the end of each batch
   */
  void start(GossipEngine started, Runnable flush) {
    this.engine = started;
    this.flush = flush;
    started.start(System.nanoTime());
    endBatch();
  }

  void stop() {
    engine = null;
    timer.stop();
  }

  /**
   * Stops the loop. Later commands fail with the given reason.
   *
   * @param reason a human-readable description
   */
  void stopBecause(String reason) {
    stopReason = reason;
    stop();
  }

  /** Returns the exception used to fail commands after {@link #stop}. Thread-safe. */
  IllegalStateException stopped() {
    return new IllegalStateException(stopReason);
  }

  /** Submits a single input from any thread. The input is dropped if the loop has shut down. */
  void submit(Input input) {
    if (!loop.isShuttingDown()) {
      loop.execute(
          () -> {
            input(input);
            endBatch();
          });
    }
  }

  /** Applies an input as part of the current batch. */
  void input(Input input) {
    GossipEngine owned = engine;
    if (owned == null) {
      return;
    }
    try {
      input.apply(owned, System.nanoTime());
    } catch (RuntimeException | Error e) {
      faults.bug("engine", e);
    }
  }

  /**
   * Executes the commands as one batch, so that readers see all their changes at once.
   *
   * @param then runs right after the engine has accepted the commands
   * @throws IllegalArgumentException if the engine rejects a command; the remaining commands are
   *     not executed
   * @throws IllegalStateException if the engine is no longer running
   */
  <T> T commands(List<? extends Command> commands, Supplier<T> then) {
    GossipEngine owned = running();

    try {
      for (Command command : commands) {
        owned.onCommand(System.nanoTime(), command);
      }
      return then.get();
    } finally {
      endBatch();
    }
  }

  private GossipEngine running() {
    GossipEngine owned = engine;
    if (owned == null) {
      throw stopped();
    }
    return owned;
  }

  /**
   * Reads from the engine without changing it.
   *
   * @throws IllegalStateException if the engine is no longer running
   */
  <T> T read(Function<GossipEngine, T> reader) {
    return reader.apply(running());
  }

  /** Returns the last published state, or null if the loop has not started. Thread-safe. */
  @Nullable EngineSnapshot state() {
    return published;
  }

  /** Ends the current batch by publishing its state changes and flushing its output. */
  void endBatch() {
    GossipEngine owned = engine;
    if (owned != null) {
      step(() -> publish(owned));
      while (!afterPublish.isEmpty()) {
        step(afterPublish.remove());
      }
      dispatchEvents();
      step(flush);
      timer.arm();
    }
  }

  private void step(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      faults.bug("engine's output", e);
    }
  }

  private long nextDeadline() {
    GossipEngine owned = engine;
    return owned == null ? Long.MAX_VALUE : owned.nextDeadline();
  }

  private void onDeadline() {
    input(GossipEngine::onDeadline);
    endBatch();
  }

  @SuppressWarnings("ReferenceEquality") // the engine returns the same object if nothing changed
  private void publish(GossipEngine owned) {
    List<Member> members = owned.members();
    Member local = owned.localMember();
    CatalogSnapshot catalog = owned.catalog();
    Set<String> withCoordinate = owned.membersWithCoordinate();
    boolean isolated = owned.seemsIsolated();
    EngineSnapshot last = published;
    boolean same =
        last != null
            && last.members() == members
            && last.localMember() == local
            && last.catalog() == catalog
            && last.membersWithCoordinate() == withCoordinate
            && last.seemsIsolated() == isolated;
    if (!same) {
      EngineSnapshot state = new EngineSnapshot(members, local, catalog, withCoordinate, isolated);
      published = state;
      listener.onState(state);
    }
  }

  private void dispatchEvents() {
    if (!events.isEmpty()) {
      List<EngineEvent> batch = events;
      events = new ArrayList<>();
      batch.forEach(event -> step(() -> listener.onEvent(event)));
    }
  }

  /** Queues an engine event for dispatch at the end of the batch. */
  void onEvent(EngineEvent event) {
    events.add(event);
  }

  /** Defers an action until the current batch's changes are visible to readers. */
  void afterPublish(Runnable output) {
    afterPublish.add(output);
  }

  /** Records that data was read from a socket and that more may be waiting. */
  void onSocketActivity() {
    timer.onSocketActivity();
  }
}
