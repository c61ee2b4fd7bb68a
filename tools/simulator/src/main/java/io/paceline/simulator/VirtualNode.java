package io.paceline.simulator;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.common.memory.HeapBudget;
import io.paceline.common.memory.HeapUsage;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.engine.Command;
import io.paceline.gossip.engine.PreviousRun;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.serf.Members;
import io.paceline.simulator.mutation.Internals;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One machine with at most one running engine: it can be up, paused (as by a long garbage
 * collection) or down, run behind, and its clock may be wrong. It does not look into packets. Not
 * thread-safe.
 */
public final class VirtualNode {
  /** The socket buffer of a paused process. */
  static final int INBOX_MAX = 512;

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
  private final PeerAddress address;
  private final SeededRandom random;
  private final VirtualClock clock;
  private final Wakeup wakeup = new Wakeup();
  private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();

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

  /** Its place in {@link Simulation#nodes}. */
  public int index() {
    return index;
  }

  /** How often it was started. */
  public long starts() {
    return starts;
  }

  /** Whether its process runs, perhaps paused. */
  public boolean isUp() {
    return runState != RunState.DOWN;
  }

  public boolean isPaused() {
    return runState == RunState.PAUSED;
  }

  /** Whether it is down because it left. */
  public boolean hasLeft() {
    return left;
  }

  /** Whether it was ordered to leave, in this or an earlier run. */
  public boolean isLeaveRequested() {
    return leaveRequested;
  }

  /** All members as this node sees them. */
  public List<Member> members() {
    return process().engine().members();
  }

  /** One member as this node sees it. */
  public Optional<Member> member(String memberName) {
    return Members.find(members(), memberName);
  }

  public Member localMember() {
    return process().engine().localMember();
  }

  /** The catalog that this node shows. */
  public CatalogSnapshot catalog() {
    return process().engine().catalog();
  }

  /** Returns the names of the peers for which the node has found this protocol blocked. */
  public List<String> blockedPeers(Transport transport) {
    return process().engine().blockedPeers(transport);
  }

  /** Every instance whose registration this node accepted and that was not deregistered. */
  public Collection<ServiceInstance> services() {
    return process().services();
  }

  /** The bytes that its engine has charged to the heap budget. */
  public long heapBytes() {
    return heap.usage().stream().mapToLong(HeapUsage::bytes).sum();
  }

  HeapBudget heap() {
    return heap;
  }

  /** The number of its open connections. */
  public int openStreams() {
    return process().openStreams();
  }

  /** The number of its engine's pending timers. */
  public int timers() {
    return (int) new Internals(process().engine()).get("swim").call("timers").get("size").value();
  }

  /** What its own clock shows. */
  public long localNanos() {
    return clock.local(simulation.nowNanos());
  }

  @Override
  public String toString() {
    return name;
  }

  // Actions

  /** Starts it, or starts it again with an engine that remembers nothing. */
  public void start(List<String> seeds) {
    if (isUp()) {
      throw new IllegalStateException(name + " is up already");
    }
    simulation.note(name + " starts");
    starts++;
    heap = new HeapBudget();
    left = false;
    runState = RunState.UP;
    VirtualProcess started = new VirtualProcess(simulation, this, random.split());
    process = started;
    started.start();
    if (!seeds.isEmpty()) {
      command(new Command.ExpectCluster(true, PreviousRun.UNKNOWN));
      command(new Command.Join(seeds));
    }
  }

  /**
   * Kills its process without a leave.
   *
   * @param systemAnswers whether its system stays up, closes the connections of the process, and
   *     refuses what is sent to it
   */
  public void crash(boolean systemAnswers) {
    simulation.note(name + (systemAnswers ? " crashes" : " loses power"));
    hostAnswers = systemAnswers;
    stop();
  }

  /** Kills its process. The system closes its connections, then its address vanishes. */
  public void crashWithAddress() {
    crash(true);
    hostAnswers = false;
  }

  /** Resets the watches from and to this node; returns their number. */
  public int resetWatches() {
    simulation.note("the watches of " + name + " are reset");
    List<VirtualStream> watches = process().keptStreams();
    watches.forEach(VirtualStream::reset);
    return watches.size();
  }

  /** A NAT silently forgets the watches from and to this node; returns their number. */
  public int forgetWatches() {
    simulation.note("a NAT forgets the watches of " + name);
    List<VirtualStream> watches = process().keptStreams();
    watches.forEach(VirtualStream::forget);
    return watches.size();
  }

  /** Sets whether a firewall refuses new connections to it, although its process runs. */
  public void rejectStreams(boolean value) {
    simulation.note(name + (value ? " rejects" : " accepts") + " connections");
    rejectsStreams = value;
  }

  /** Pauses its process. Input is queued until the socket buffer is full. */
  public void pause() {
    if (runState == RunState.UP) {
      simulation.note(name + " pauses");
      runState = RunState.PAUSED;
    }
  }

  /** Resumes its process, which first reads the queued input. */
  public void resume() {
    if (runState != RunState.PAUSED) {
      return;
    }
    simulation.note(name + " resumes");
    runState = RunState.UP;
    while (runState == RunState.UP && !inbox.isEmpty()) {
      inbox.remove().run();
    }
    onTimer();
  }

  /** Adds this much to the round trip between this node and any other. */
  public void distance(Duration roundTrip) {
    distanceNanos = roundTrip.toNanos() / 2;
  }

  /** The delay that its distance adds to each packet. */
  long distanceNanos() {
    return distanceNanos;
  }

  /** Everything that it does from now on is late by this much. */
  public void lag(long nanos) {
    simulation.note(name + " is late by " + Trace.seconds(nanos));
    lagNanos = nanos;
  }

  /**
   * Gives its engine a command.
   *
   * @throws IllegalArgumentException if the engine refuses it; nothing has changed then
   */
  public void command(Command command) {
    simulation.note(name + " is told: " + command);
    process().command(command);
  }

  void markLeaveRequested() {
    leaveRequested = true;
  }

  /** Persists state for the next run, if the node has a data directory. */
  void remember(long catalogEpoch) {
    if (simulation.options().dataDirectories()) {
      lastEpoch = catalogEpoch;
    }
  }

  /** The epoch of its previous run, 0 if it was not persisted. */
  long lastEpoch() {
    return lastEpoch;
  }

  /** Ends its process because it has left. */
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

  /** The running process; anything that belongs to another one is from an earlier run. */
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

  /** Whether its process runs and handles its input at once. */
  boolean isResponsive() {
    return runState == RunState.UP && lagNanos == 0 && process().backlog().isEmpty();
  }

  /** Whether the host of the stopped process reports that the port is closed. */
  boolean hostAnswers() {
    return hostAnswers;
  }

  /** Runs an input now, or late, or when the process is resumed; drops it if there is none. */
  void whenAwake(Runnable input) {
    if (lagNanos > 0 && runState == RunState.UP) {
      simulation.after(lagNanos, () -> runOrWait(input));
    } else {
      runOrWait(input);
    }
  }

  /** Like {@link #whenAwake}, for an input that a full socket buffer does not drop. */
  void whenAwakeWithoutLoss(Runnable input) {
    if (isPaused()) {
      inbox.add(input);
    } else {
      whenAwake(input);
    }
  }

  private void runOrWait(Runnable input) {
    if (runState == RunState.UP) {
      process().backlog().receive(input);
    } else if (runState == RunState.PAUSED && inbox.size() < INBOX_MAX) {
      inbox.add(input);
    }
  }

  private void onTimer() {
    if (runState == RunState.UP && !process().backlog().isBlocked()) {
      process().onTimer();
    }
  }

  /** Asks for a wake-up at a time of its own clock, in place of the one before. */
  void wakeAt(long localNanos) {
    long atNanos = Math.max(clock.virtual(localNanos), simulation.nowNanos());
    if (!wakeup.isScheduled() || atNanos != wakeup.atNanos) {
      simulation.at(atNanos, wakeup);
    }
  }
}
