package io.paceline.simulator;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapUsage;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.PreviousRun;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.gossip.internal.swim.Tuning;
import io.paceline.simulator.mutation.Internals;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine that runs at most one engine. It can be up, paused (as in a long GC pause),
 * lagging or down, and its clock may drift. It does not inspect packets. Not thread-safe.
 */
public final class VirtualNode {
  /** The number of packets that a paused process's socket buffer can hold. */
  static final int MAX_INBOX_PACKETS = 512;

  private enum RunState {
    DOWN,
    PAUSED,
    UP
  }

  private final class Wakeup extends ScheduledEvent {
    @Override
    void fire() {
      if (lagNanos > 0) {
        simulation.after(lagNanos, VirtualNode.this::onTimer);
      } else {
        onTimer();
      }
    }
  }

  private final Simulation simulation;
  private final int index;
  private final String name;
  private final SeededRandom random;
  private final VirtualClock clock;
  private final Wakeup wakeup = new Wakeup();
  private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();

  private PeerAddress address;
  private RunState runState = RunState.DOWN;
  private @Nullable VirtualProcess process;
  private long starts;
  private long lastEpoch;
  private boolean hostAnswers = true;
  private boolean rejectsStreams;
  private boolean left;
  private boolean leaveRequested;
  private long lagNanos;
  private long distanceNanos;
  private Tuning tuning = Tuning.NONE;
  private HeapBudget heap = new HeapBudget();

  VirtualNode(
      Simulation simulation,
      int index,
      String name,
      PeerAddress address,
      SeededRandom random,
      VirtualClock clock) {
    this.simulation = simulation;
    this.index = index;
    this.name = name;
    this.address = address;
    this.random = random;
    this.clock = clock;
  }

  // State

  public String name() {
    return name;
  }

  public PeerAddress address() {
    return address;
  }

  /** Returns this node's index in {@link Simulation#nodes}. */
  public int index() {
    return index;
  }

  /** Returns how many times this node has been started. */
  public long starts() {
    return starts;
  }

  /** Returns the timings that the node was last started with. */
  public Tuning tuning() {
    return tuning;
  }

  /** Returns whether the node's process is running or paused. */
  public boolean isUp() {
    return runState != RunState.DOWN;
  }

  public boolean isPaused() {
    return runState == RunState.PAUSED;
  }

  /** Returns whether the node is down after a graceful leave. */
  public boolean hasLeft() {
    return left;
  }

  /** Returns whether the node was told to leave, in this run or an earlier one. */
  public boolean isLeaveRequested() {
    return leaveRequested;
  }

  /** Returns this node's view of the member list. */
  public List<Member> members() {
    return process().engine().members();
  }

  /** Returns this node's view of the named member. */
  public Optional<Member> member(String memberName) {
    return Members.find(members(), memberName);
  }

  public Member localMember() {
    return process().engine().localMember();
  }

  /** Returns this node's view of the catalog. */
  public CatalogSnapshot catalog() {
    return process().engine().catalog();
  }

  /**
   * Returns the names of the peers that this node has found to be unreachable over the given
   * transport.
   */
  public List<String> blockedPeers(Transport transport) {
    return process().engine().blockedPeers(transport);
  }

  public boolean seemsIsolated() {
    return process().engine().seemsIsolated();
  }

  /** Returns the instances that are currently registered on this node. */
  public Collection<ServiceInstance> services() {
    return process().services();
  }

  /** Returns the bytes that the engine has charged to the heap budget. */
  public long heapBytes() {
    return heap.usage().stream().mapToLong(HeapUsage::bytes).sum();
  }

  HeapBudget heap() {
    return heap;
  }

  /** Returns the number of open connections. */
  public int openStreams() {
    return process().openStreams();
  }

  /** Returns the number of pending engine timers. */
  public int timers() {
    Internals queue = new Internals(process().engine()).get("swim").call("timers");
    return ((Collection<?>) queue.get("timers").value()).size();
  }

  /** Returns the current reading of the node's local clock. */
  public long localNanos() {
    return clock.local(simulation.nowNanos());
  }

  @Override
  public String toString() {
    return name;
  }

  // Actions

  /** Starts or restarts the node with a fresh engine. */
  public void start(List<String> seeds) {
    start(seeds, tuning);
  }

  /** Starts or restarts the node with a fresh engine and the given timings. */
  public void start(List<String> seeds, Tuning newTuning) {
    if (isUp()) {
      throw new IllegalStateException(name + " is up already");
    }
    tuning = newTuning;
    simulation.note(name + " starts");
    starts++;
    heap = new HeapBudget();
    left = false;
    runState = RunState.UP;
    VirtualProcess started = new VirtualProcess(simulation, this, random.split());
    process = started;
    started.start();
    if (!seeds.isEmpty()) {
      command(new Command.ExpectCluster(true, PreviousRun.NONE));
      command(new Command.Join(seeds));
    }
  }

  /**
   * Kills the process without a graceful leave.
   *
   * @param systemAnswers whether the host OS keeps running, in which case it closes the process's
   *     connections and rejects new traffic
   */
  public void crash(boolean systemAnswers) {
    simulation.note(name + (systemAnswers ? " crashes" : " loses power"));
    hostAnswers = systemAnswers;
    stop();
  }

  /** Kills the process. The host closes its connections and then becomes unreachable. */
  public void crashWithAddress() {
    crash(true);
    hostAnswers = false;
  }

  /**
   * Resets this node's inbound and outbound watch connections. Returns the number of connections
   * reset.
   */
  public int resetWatches() {
    simulation.note("the watches of " + name + " are reset");
    List<VirtualStream> watches = process().keptStreams();
    watches.forEach(VirtualStream::reset);
    return watches.size();
  }

  /** Silently drops this node's watch connections, like a NAT timeout, and returns their count. */
  public int forgetWatches() {
    simulation.note("a NAT forgets the watches of " + name);
    List<VirtualStream> watches = process().keptStreams();
    watches.forEach(VirtualStream::forget);
    return watches.size();
  }

  /** Sets whether a firewall refuses new connections to this node while it is running. */
  public void rejectStreams(boolean value) {
    simulation.note(name + (value ? " rejects" : " accepts") + " connections");
    rejectsStreams = value;
  }

  /** Pauses the node's process. Input is queued until the socket buffer is full. */
  public void pause() {
    if (runState == RunState.UP) {
      simulation.note(name + " pauses");
      runState = RunState.PAUSED;
    }
  }

  /** Resumes the node's process, which first reads the queued input. */
  public void resume() {
    if (runState != RunState.PAUSED) {
      return;
    }
    simulation.note(name + " resumes");
    runState = RunState.UP;
    while (runState == RunState.UP && !inbox.isEmpty()) {
      simulation.cpu().runInput(this, inbox.remove());
    }
    onTimer();
  }

  /** Adds the given latency to every round trip between this node and any other. */
  public void distance(Duration roundTrip) {
    distanceNanos = roundTrip.toNanos() / 2;
  }

  /** Returns the extra one-way latency of this node's packets. */
  long distanceNanos() {
    return distanceNanos;
  }

  /** Delays all of the node's processing by the given time. */
  public void lag(long nanos) {
    simulation.note(name + " is late by " + Trace.seconds(nanos));
    lagNanos = nanos;
  }

  /**
   * Sends a command to the engine.
   *
   * @throws IllegalArgumentException if the engine rejects it, in which case nothing changes
   */
  public void command(Command command) {
    simulation.note(name + " is told: " + command);
    process().command(command);
  }

  /** Delivers a leave that a holder of the key has forged, if this node knows the member. */
  public void receiveForgedLeave(String memberName) {
    Optional<Member> known = member(memberName);
    if (known.isPresent()) {
      Dead leave = new Dead(known.get().incarnation(), memberName, memberName);
      simulation.note("forged for " + name + ": " + leave);
      whenAwake(() -> process().onPacket(simulation.node(memberName).address(), List.of(leave)));
    }
  }

  void address(PeerAddress value) {
    address = value;
  }

  void markLeaveRequested() {
    leaveRequested = true;
  }

  /** Saves the catalog epoch for the next run, if the node has a data directory. */
  void remember(long catalogEpoch) {
    if (simulation.options().dataDirectories()) {
      lastEpoch = catalogEpoch;
    }
  }

  /** Returns the epoch of the node's previous run, or 0 if the epoch was not persisted. */
  long lastEpoch() {
    return lastEpoch;
  }

  /** Stops the process after a graceful leave. */
  void finishLeave() {
    simulation.note(name + " has left");
    hostAnswers = true;
    left = true;
    stop();
  }

  private void stop() {
    VirtualProcess stopped = process();
    simulation.stopping(this);
    runState = RunState.DOWN;
    process = null;
    inbox.clear();
    simulation.cancel(wakeup);
    stopped.cutStreams(hostAnswers);
    simulation.viewsChanged();
  }

  // Inputs

  /** Returns the current process. Each restart creates a new one. */
  VirtualProcess process() {
    VirtualProcess running = process;
    if (running == null) {
      throw new IllegalStateException(name + " is down");
    }
    return running;
  }

  boolean runs(VirtualProcess candidate) {
    return process == candidate;
  }

  boolean rejectsStreams() {
    return rejectsStreams;
  }

  /** Returns whether the process is running and handles input without delay. */
  boolean isResponsive() {
    return runState == RunState.UP
        && lagNanos == 0
        && !simulation.cpu().isLimited()
        && process().backlog().isEmpty();
  }

  /**
   * Returns whether the host actively refuses traffic, rather than silently dropping it, while the
   * process is down.
   */
  boolean hostAnswers() {
    return hostAnswers;
  }

  /** Delivers an input after any lag or pause. Drops it if the node is down. */
  void whenAwake(Runnable input) {
    if (lagNanos > 0 && runState == RunState.UP) {
      simulation.after(lagNanos, () -> runOrWait(input));
    } else {
      runOrWait(input);
    }
  }

  /** Like {@link #whenAwake}, but queues the input even if the socket buffer is full. */
  void whenAwakeWithoutLoss(Runnable input) {
    if (isPaused()) {
      inbox.add(input);
    } else {
      whenAwake(input);
    }
  }

  private void runOrWait(Runnable input) {
    if (runState == RunState.UP) {
      Backlog backlog = process().backlog();
      simulation.cpu().runInput(this, () -> backlog.receive(input));
    } else if (runState == RunState.PAUSED && inbox.size() < MAX_INBOX_PACKETS) {
      inbox.add(input);
    }
  }

  private void onTimer() {
    if (runState == RunState.UP && !process().backlog().isBlocked()) {
      simulation.cpu().runTimer(this, process()::onTimer);
    }
  }

  /** Schedules a wake-up at the given local time, replacing the previous one. */
  void wakeAt(long localNanos) {
    long atNanos = Math.max(clock.virtual(localNanos), simulation.nowNanos());
    if (!wakeup.isScheduled() || atNanos != wakeup.atNanos) {
      simulation.at(atNanos, wakeup);
    }
  }
}
