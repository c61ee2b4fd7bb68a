package io.paceline.simulator;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Transport;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.simulator.ScheduledEvent.Task;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs many production engines on a virtual network. Virtual time jumps from event to event. All
 * randomness comes from the seed, so the same seed and the same calls give the same run on every
 * JVM. Not thread-safe, but separate simulations may run in parallel.
 */
public final class Simulation {
  /** The time it takes to resolve a seed's hostname. */
  static final long RESOLVE_NANOS = 1_000_000;

  private static final int PORT = 7946;
  private static final long SECOND_NANOS = 1_000_000_000;

  private final class EverySecond extends ScheduledEvent {
    @Override
    void fire() {
      viewsChanged();
      if (options.checks() != SimulationOptions.Checks.NONE) {
        checkers.forEach(checker -> checker.onSecond(Simulation.this));
      }
      heap.schedule(this, nowNanos + SECOND_NANOS);
    }
  }

  private final long seed;
  private final SimulationOptions options;
  private final Engines engines;
  private final SeededRandom random;
  private final EventHeap heap = new EventHeap();
  private final Trace trace;
  private final VirtualNetwork network;
  private final SharedCpu cpu;

  private final List<VirtualNode> nodes = new ArrayList<>();
  private final Map<String, VirtualNode> byName = new LinkedHashMap<>();
  private final Map<String, Function<VirtualNode, List<VirtualNode>>> dns = new LinkedHashMap<>();
  private final List<Checker> checkers = new ArrayList<>();

  private @Nullable Forger forger;
  private int addresses;
  private long nowNanos;
  private long events;
  private long changes;

  public Simulation(long seed, SimulationOptions options) {
    this(seed, options, Engines::production);
  }

  Simulation(long seed, SimulationOptions options, Engines engines) {
    this.seed = seed;
    this.options = options;
    this.engines = engines;
    this.random = new SeededRandom(seed);
    this.trace = new Trace(options.trace());
    Wire wire = Wire.of(options.wire(), random.split());
    this.network = new VirtualNetwork(this, random.split(), wire, options.network());
    this.cpu = new SharedCpu(this, new SeededRandom(SeededRandom.mix(seed)));
    heap.schedule(new EverySecond(), SECOND_NANOS);
  }

  // State

  public long seed() {
    return seed;
  }

  public SimulationOptions options() {
    return options;
  }

  /** Returns the CPU that the nodes share, which has no limit at first. */
  public SharedCpu cpu() {
    return cpu;
  }

  /** Returns the virtual time elapsed since the simulation started. */
  public Duration now() {
    return Duration.ofNanos(nowNanos);
  }

  /** Returns the maximum packet size before encryption and labels are added. */
  public int maxPacketBytes() {
    return Wire.MAX_DATAGRAM_BYTES - network.wire().overheadBytes();
  }

  /** Returns the number of packet, timer and stream events processed so far. */
  public long events() {
    return events;
  }

  /** Returns a hash of all events so far. The same seed and calls always produce the same hash. */
  public long traceHash() {
    return trace.hash();
  }

  /** Returns all nodes, including stopped ones, in the order they were added. */
  public List<VirtualNode> nodes() {
    return Collections.unmodifiableList(nodes);
  }

  /**
   * Returns the node with the given name.
   *
   * @throws IllegalArgumentException if there is none
   */
  public VirtualNode node(String name) {
    VirtualNode node = byName.get(name);
    if (node == null) {
      throw new IllegalArgumentException("no node " + name + ", there are " + byName.keySet());
    }
    return node;
  }

  /**
   * Returns whether pings between two nodes will be acked, meaning that both processes are
   * responsive and no traffic is dropped, held back or forged. Under degraded network conditions,
   * TCP must also work, because a few UDP pings aren't a reliable test.
   */
  public boolean isReachable(VirtualNode from, VirtualNode to) {
    NetworkOptions net = network.options();
    return from.isResponsive()
        && to.isResponsive()
        && (net.equals(NetworkOptions.calm()) || (net.isLossless() && !to.rejectsStreams()))
        && (forger == null || !(forger.is(from) || forger.is(to)))
        && network.reachability().isClear(from.index(), to.index(), nowNanos)
        && network.reachability().isClear(to.index(), from.index(), nowNanos);
  }

  // Actions

  /** Adds a node, which is down until it is started. */
  public VirtualNode addNode(String name) {
    return addNode(name, newAddress());
  }

  /** Adds a node that reuses the address of a permanently stopped node. */
  public VirtualNode addNodeInPlaceOf(VirtualNode former, String name) {
    if (former.isUp()) {
      throw new IllegalStateException(former + " is still running and using its address");
    }
    return addNode(name, former.address());
  }

  /** Adds a node at an address that no running node uses. */
  public VirtualNode addNode(String name, PeerAddress address) {
    if (byName.containsKey(name)) {
      throw new IllegalArgumentException("node " + name + " already exists");
    }
    int index = nodes.size();
    SeededRandom own = random.split();
    VirtualClock clock = VirtualClock.drawn(own, options.clockDriftPpm());
    VirtualNode node = new VirtualNode(this, index, name, address, own, clock);
    nodes.add(node);
    byName.put(name, node);
    network.attach(node);
    return node;
  }

  /** Returns an address that no node has had. */
  public PeerAddress newAddress() {
    int host = ++addresses;
    byte[] ip = {10, (byte) (host >> 16), (byte) (host >> 8), (byte) host};
    try {
      return new PeerAddress(InetAddress.getByAddress(ip), PORT);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("could not create an IPv4 address", e);
    }
  }

  /** Gives a stopped node another address. Its former address becomes unreachable. */
  public void move(VirtualNode node, PeerAddress address) {
    if (node.isUp()) {
      throw new IllegalStateException(node + " is still running and using its address");
    }
    network.detach(node);
    node.address(address);
    network.attach(node);
  }

  /**
   * Sets the addresses that a DNS name resolves to. The result may differ between nodes, as it does
   * with cached records. Node names and addresses resolve without any setup.
   *
   * @param listed maps the querying node to the nodes that the name resolves to
   */
  public void dns(String name, Function<VirtualNode, List<VirtualNode>> listed) {
    dns.put(name, listed);
  }

  /** Adds a checker. */
  public void watch(Checker checker) {
    checkers.add(checker);
  }

  /** Turns a node into an attacker that records all subsequent traffic and can forge messages. */
  public Forger corrupt(VirtualNode node) {
    forger = new Forger(this, node, random.split());
    return forger;
  }

  /** Partitions the groups from each other. Nodes that aren't in any group are unaffected. */
  public void split(List<List<VirtualNode>> groups) {
    note("network: split into " + groups);
    network.reachability().split(groups.stream().map(Simulation::indexes).toList());
  }

  /** Drops all traffic from {@code from} to {@code to}. The reverse direction is unaffected. */
  public void block(VirtualNode from, VirtualNode to) {
    note("network: nothing gets from " + from + " to " + to);
    network.reachability().block(from.index(), to.index());
  }

  /** Drops one protocol in one direction, as a firewall rule would. */
  public void block(VirtualNode from, VirtualNode to, Transport transport) {
    note("network: no " + transport + " gets from " + from + " to " + to);
    network.reachability().block(from.index(), to.index(), transport);
  }

  /** Holds traffic in one direction for the given duration, then delivers it in a burst. */
  public void clog(VirtualNode from, VirtualNode to, Duration duration) {
    note("network: clogged from " + from + " to " + to + " for " + duration);
    network.reachability().clog(from.index(), to.index(), nowNanos + duration.toNanos());
  }

  /** Removes all partitions. */
  public void heal() {
    note("network: healed");
    network.reachability().heal();
  }

  /** Changes the network conditions for future packets. */
  public void network(NetworkOptions newOptions) {
    note("network: " + newOptions);
    network.use(newOptions);
  }

  /** Returns the current network conditions. */
  public NetworkOptions networkOptions() {
    return network.options();
  }

  /** Schedules an action to run after a virtual delay. */
  public void schedule(Duration delay, Runnable action) {
    after(delay.toNanos(), action);
  }

  /** Advances virtual time by the given duration. */
  public void run(Duration duration) {
    long end = nowNanos + duration.toNanos();
    while (step(end)) {
      // step() does all the work.
    }
  }

  /**
   * Runs until the condition holds, re-evaluating it whenever a node's view changes.
   *
   * @return false if {@code bound} elapses first
   */
  public boolean runUntil(BooleanSupplier condition, Duration bound) {
    long end = nowNanos + bound.toNanos();
    if (condition.getAsBoolean()) {
      return true;
    }
    long seen = changes;
    while (step(end)) {
      if (changes != seen) {
        seen = changes;
        if (condition.getAsBoolean()) {
          return true;
        }
      }
    }
    return condition.getAsBoolean();
  }

  /** Runs the next event, unless it is due after {@code endNanos}. */
  private boolean step(long endNanos) {
    ScheduledEvent next = heap.peek();
    if (next == null || next.atNanos > endNanos) {
      nowNanos = endNanos;
      return false;
    }
    heap.cancel(next);
    nowNanos = next.atNanos;
    events++;
    try {
      next.fire();
    } catch (RuntimeException e) {
      throw new InvariantViolation("at " + Trace.seconds(nowNanos) + ": unexpected exception", e);
    }
    return true;
  }

  // Internal methods used by nodes and the network

  long nowNanos() {
    return nowNanos;
  }

  Engines engines() {
    return engines;
  }

  VirtualNetwork network() {
    return network;
  }

  boolean hasForger() {
    return forger != null;
  }

  /** Returns the message to send, which the forger may have altered. */
  Message intercept(VirtualNode sender, Message message) {
    return forger == null ? message : forger.intercept(sender, message);
  }

  Trace trace() {
    return trace;
  }

  /** Adds a line to the trace. */
  public void note(String text) {
    trace.note(nowNanos, text);
  }

  void at(long atNanos, ScheduledEvent occurrence) {
    heap.schedule(occurrence, atNanos);
  }

  void after(long delayNanos, Runnable code) {
    heap.schedule(new Task(code), nowNanos + delayNanos);
  }

  void cancel(ScheduledEvent occurrence) {
    heap.cancel(occurrence);
  }

  void viewsChanged() {
    changes++;
  }

  boolean checksEvents() {
    return options.checks() == SimulationOptions.Checks.EVENTS;
  }

  /** Creates an invariant violation for the given node. */
  public InvariantViolation broken(VirtualNode node, String what) {
    return new InvariantViolation(
        "at " + Trace.seconds(nowNanos) + ": " + node.name() + ": " + what);
  }

  /** Resolves a seed name from the given node's point of view. */
  List<PeerAddress> resolve(VirtualNode asking, String seed) {
    Function<VirtualNode, List<VirtualNode>> listed = dns.get(seed);
    if (listed != null) {
      return listed.apply(asking).stream().map(VirtualNode::address).toList();
    }
    VirtualNode named = byName.get(seed);
    if (named != null) {
      return List.of(named.address());
    }
    return nodes.stream()
        .map(VirtualNode::address)
        .filter(address -> address.toString().equals(seed))
        .limit(1)
        .toList();
  }

  // Checker notifications

  void started(VirtualNode node) {
    checkers.forEach(checker -> checker.onStarted(node));
  }

  void receiving(VirtualNode node, List<Message> parts) {
    if (checksEvents()) {
      checkers.forEach(checker -> checker.onReceiving(node, parts));
    }
  }

  void stopping(VirtualNode node) {
    checkers.forEach(checker -> checker.onStopping(node));
  }

  void onCommand(VirtualNode node, Command command) {
    checkers.forEach(checker -> checker.onCommand(node, command));
  }

  void onEvent(VirtualNode node, EngineEvent event) {
    viewsChanged();
    trace.log(nowNanos, node, event);
    for (Checker checker : checkers) {
      checker.onEvent(node, event);
      if (event instanceof EngineEvent.Membership membership) {
        checker.onMembership(node, membership.event());
      }
    }
  }

  void sent(VirtualNode node, List<Message> parts) {
    if (checksEvents()) {
      for (Checker checker : checkers) {
        checker.onSent(node, parts);
      }
    }
  }

  void catalogChanged(VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {
    trace.catalogChanged(nowNanos, node, before, after);
    checkers.forEach(checker -> checker.onCatalogChanged(node, before, after));
  }

  void settled(VirtualNode node) {
    for (Checker checker : checkers) {
      checker.onSettled(node);
    }
  }

  private static List<Integer> indexes(List<VirtualNode> group) {
    return group.stream().map(VirtualNode::index).toList();
  }
}
