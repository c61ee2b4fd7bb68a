package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.fail;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import io.paceline.testing.VirtualTime;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the catalogs of many nodes on one thread in virtual time. The network may drop, duplicate
 * and reorder datagrams, and the test controls membership. Sending a message to a member without
 * catalog support fails the test.
 */
final class VirtualCatalogs {
  static final ReplicationConfig CONFIG = ReplicationConfig.DEFAULT;

  /** A simulated node, with state that tests can inspect. */
  final class Node {
    final String name;
    final PeerAddress address;
    final boolean capable;
    final DeadlineQueue timers = new DeadlineQueue();
    final HeapBudget heap = new HeapBudget();
    final CatalogProtocol catalog;
    final List<Long> epochs = new ArrayList<>();
    final List<String> unknownOwners = new ArrayList<>();
    final List<Bytes> received = new ArrayList<>();
    final long bootId = random.nextLong();
    boolean running = true;

    /** The protocol version that the node advertises and uses for outgoing messages. */
    int protocol = CatalogFormat.VERSION;

    UnaryOperator<Bytes> dialect = UnaryOperator.identity();

    long bytesSent;
    long packetsSent;
    long streamsSent;
    long bytesReceived;
    private long linkFreeNanos;

    private Node(String name, PeerAddress address, boolean capable, ReplicationConfig config) {
      this.name = name;
      this.address = address;
      this.capable = capable;
      this.catalog =
          new CatalogProtocol(
              name, config, timers, new Random(random.nextLong()), new Wire(this), heap);
    }

    /** Queues a message on this node's inbound link and returns the delay until it arrives. */
    private Duration download(Bytes body) {
      bytesReceived += body.size();
      linkFreeNanos = Math.max(linkFreeNanos, now()) + body.size() * nanosPerByte;
      return roundTrip.dividedBy(2).plusNanos(linkFreeNanos - now());
    }

    boolean isRunning() {
      return running && capable;
    }

    CatalogPeer peer(boolean suspect) {
      NodeEntry entry = NodeEntry.builder(name, address.host(), "dc1").build();
      return new CatalogPeer(
          name,
          address,
          entry,
          capable ? protocol : 0,
          suspect ? SuspicionLevel.SUSPECTED : SuspicionLevel.NONE,
          null,
          false);
    }

    /** Returns a peer with the given name that is not backed by a running node. */
    CatalogPeer peerNamed(String other) {
      NodeEntry entry = NodeEntry.builder(other, address.host(), "dc1").build();
      return new CatalogPeer(other, address, entry, 1, SuspicionLevel.NONE, null, false);
    }

    void register(ServiceInstance instance) {
      catalog.register(now(), instance);
    }

    void register(String service, String id) {
      register(InstanceBuilder.of(service).node(name).id(id).port(80).build());
    }

    void publishReserved(List<ServiceInstance> latest) {
      catalog.publishReserved(now(), latest);
    }

    boolean deregister(String id) {
      return catalog.deregister(now(), id);
    }

    CatalogSnapshot snapshot() {
      return catalog.snapshot();
    }

    /** Returns the number of stored records, including tombstones. */
    int records() {
      return catalog.records();
    }

    /** Returns this node's own instances as they appear in its catalog snapshot. */
    List<ServiceInstance> registrations() {
      return catalog.snapshot().services().stream()
          .flatMap(view -> view.entries().stream())
          .map(ServiceEntry::instance)
          .filter(instance -> instance.node().orElseThrow().equals(name))
          .toList();
    }

    /** Returns the number of instances in this node's catalog snapshot. */
    int showing() {
      return snapshot().services().stream().mapToInt(view -> view.entries().size()).sum();
    }

    /**
     * Returns every instance in this node's catalog snapshot, formatted as service/node/id:port.
     */
    List<String> visible() {
      List<String> visible = new ArrayList<>();
      for (ServiceView view : snapshot().services()) {
        for (ServiceEntry entry : view.entries()) {
          ServiceInstance instance = entry.instance();
          visible.add(
              view.service()
                  + "/"
                  + instance.node().orElseThrow()
                  + "/"
                  + instance.id()
                  + ":"
                  + instance.port());
        }
      }
      return visible;
    }
  }

  /** Handles a node's outgoing messages. */
  private final class Wire implements CatalogOutbox {
    private final Node from;

    Wire(Node from) {
      this.from = from;
    }

    @Override
    public void send(PeerAddress to, Bytes written) {
      if (written.size() > CatalogLimits.PACKET_BYTES) {
        fail("seed %s: a packet of %s bytes exceeds the limit", seed, written.size());
      }
      Bytes body = from.dialect.apply(written);
      from.packetsSent++;
      from.bytesSent += body.size();
      trace(from, to, body);
      int copies = random.nextDouble() < repeats ? 2 : 1;
      for (int i = 0; i < copies; i++) {
        if (random.nextDouble() >= loss) {
          deliver(from, to, body, 1 + random.nextInt(2_000), from.address);
        }
      }
    }

    @Override
    public void sendReliable(PeerAddress to, Bytes written) {
      Bytes body = from.dialect.apply(written);
      from.streamsSent++;
      from.bytesSent += body.size();
      trace(from, to, body);
      if (body.size() <= maxStreamBytes) {
        deliver(from, to, body, (int) streamDelay.toMillis() * 1_000 + random.nextInt(2_000), null);
      }
    }

    @Override
    public void exchange(PeerAddress to, Bytes written, ObjLongConsumer<Bytes> response) {
      Bytes request = from.dialect.apply(written);
      from.bytesSent += request.size();
      at(
          roundTrip.multipliedBy(3).dividedBy(2),
          () -> {
            Bytes page = respond(byAddress.get(to), request);
            at(
                streamDelay.plus(from.download(page)),
                () -> {
                  if (from.running) {
                    response.accept(page.size() <= maxStreamBytes ? page : Bytes.EMPTY, now());
                    from.snapshot();
                  }
                });
          });
    }

    private Bytes respond(@Nullable Node peer, Bytes request) {
      Bytes written = peer == null ? Bytes.EMPTY : peer.catalog.onMessage(now(), null, request);
      if (peer == null || written.isEmpty()) {
        return Bytes.EMPTY;
      }
      Bytes page = peer.dialect.apply(written);
      peer.streamsSent++;
      peer.bytesSent += page.size();
      return page;
    }

    @Override
    public long roundTripNanos(CatalogPeer peer) {
      return roundTrip.toNanos();
    }

    private void trace(Node from, PeerAddress to, Bytes body) {
      if (tracing) {
        trace.add(now() + " " + from.name + ">" + to + " " + body.hashCode());
      }
    }

    @Override
    public void epochChosen(long epoch) {
      from.epochs.add(epoch);
    }

    @Override
    public void ownerIsUnknown(long nowNanos, String owner) {
      from.unknownOwners.add(owner);
    }
  }

  final long seed;
  final Random random;
  final Map<String, Node> nodes = new LinkedHashMap<>();

  /** Records every packet if tracing is enabled. */
  final List<String> trace = new ArrayList<>();

  boolean tracing;
  double loss;
  double repeats;

  Duration roundTrip = Duration.ZERO;

  /** The time it takes a node to receive one byte of a stream. */
  long nanosPerByte;

  Duration streamDelay = Duration.ofMillis(2);

  /**
   * The maximum stream message size. Larger messages are dropped to simulate a receiver with a
   * small heap.
   */
  int maxStreamBytes = Integer.MAX_VALUE;

  private final VirtualTime time = new VirtualTime(1_000, this::nextDeadline, this::runDeadlines);
  private final Map<PeerAddress, Node> byAddress = new LinkedHashMap<>();
  private final Map<String, PeerAddress> addresses = new TreeMap<>();

  VirtualCatalogs(long seed) {
    this.seed = seed;
    this.random = new Random(seed);
  }

  /** Starts a node that no peer knows yet. */
  Node start(String name, long epochStored) {
    return start(name, epochStored, true, CONFIG);
  }

  Node start(String name, long epochStored, boolean capable, ReplicationConfig config) {
    PeerAddress address = addresses.computeIfAbsent(name, n -> address(addresses.size() + 1));
    Node node = new Node(name, address, capable, config);
    nodes.put(name, node);
    byAddress.put(address, node);
    if (capable) {
      node.catalog.start(now(), epochStored, node.bootId);
      node.catalog.onMemberUp(now(), node.peer(false));
    }
    return node;
  }

  Node node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  /** Starts nodes n1, n2, … that all know each other. */
  void startMany(int count) {
    for (int i = 1; i <= count; i++) {
      start("n" + i, 0);
    }
    nodes.values().forEach(this::announce);
  }

  /** Introduces a node and all of its peers to each other. */
  void announce(Node node) {
    for (Node other : nodes.values()) {
      if (other != node && other.running) {
        notifyUp(other, node, false);
        notifyUp(node, other, false);
      }
    }
  }

  void notifyUp(Node observer, Node of, boolean suspect) {
    if (observer.capable && observer.running) {
      observer.catalog.onMemberUp(now(), of.peer(suspect));
    }
  }

  /** Kills the node without notifying its peers. */
  void kill(Node node) {
    node.running = false;
    byAddress.remove(node.address, node);
  }

  void notifyDown(String name) {
    others(node -> !node.name.equals(name)).forEach(n -> n.catalog.onMemberDown(now(), name));
  }

  List<Node> others(Predicate<Node> which) {
    return nodes.values().stream().filter(Node::isRunning).filter(which).toList();
  }

  List<Node> running() {
    return others(node -> true);
  }

  long now() {
    return time.now();
  }

  void runFor(Duration duration) {
    time.runFor(duration);
  }

  private long nextDeadline() {
    long next = Long.MAX_VALUE;
    for (Node node : nodes.values()) {
      next = node.isRunning() ? Math.min(next, node.timers.next()) : next;
    }
    return next;
  }

  private void runDeadlines() {
    for (Node node : nodes.values()) {
      if (node.isRunning() && node.timers.next() <= now()) {
        node.timers.run(now());
      }
    }
  }

  /**
   * Runs until the condition holds and returns the elapsed virtual time. Fails if the bound is
   * reached first.
   */
  Duration runUntil(Predicate<VirtualCatalogs> condition, Duration bound) {
    long start = now();
    while (!condition.test(this)) {
      if (now() - start >= bound.toNanos()) {
        fail("seed %s: the condition did not hold within %s", seed, bound);
      }
      runFor(Duration.ofMillis(5));
    }
    return Duration.ofNanos(now() - start);
  }

  boolean allShowTheSame() {
    List<String> first = running().get(0).visible();
    return running().stream().allMatch(node -> node.visible().equals(first));
  }

  void at(Duration delay, Runnable action) {
    time.after(delay, action);
  }

  /**
   * Delivers a message as if it came from the given address, or over a stream if the address is
   * null.
   */
  void inject(Node to, @Nullable PeerAddress from, Bytes body) {
    to.catalog.onMessage(now(), from, body);
  }

  private void deliver(
      Node from, PeerAddress to, Bytes body, int delayMicros, @Nullable PeerAddress source) {
    Node target = byAddress.get(to);
    Duration transit =
        source == null && target != null
            ? roundTrip.plus(target.download(body))
            : roundTrip.dividedBy(2);
    at(
        transit.plusNanos(delayMicros * 1_000L),
        () -> {
          Node receiver = byAddress.get(to);
          if (receiver != null) {
            if (!receiver.capable) {
              fail("%s sent to %s, which has no catalog", from.name, receiver.name);
            }
            receiver.received.add(body);
            receiver.catalog.onMessage(now(), source, body);
            // Take a snapshot after each input, as the engine does, so that readers see every
            // intermediate state.
            receiver.snapshot();
          }
        });
  }

  private static PeerAddress address(int number) {
    try {
      byte[] ip = {10, 0, (byte) (number >> 8), (byte) number};
      return new PeerAddress(InetAddress.getByAddress(ip), 7946);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }
}
