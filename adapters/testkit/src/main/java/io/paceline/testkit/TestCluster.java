package io.paceline.testkit;

import static java.util.Objects.requireNonNull;

import com.sun.net.httpserver.HttpHandler;
import io.paceline.Paceline;
import io.paceline.common.internal.concurrent.Interrupts;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.swim.Tuning;
import io.paceline.internal.wiring.PacelineInternals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real nodes in this JVM, for an application's tests. The nodes gossip over UDP and
 * TCP on free ports of 127.0.0.1, and declare a member dead in about a second. A random label
 * isolates them from all other clusters.
 *
 * <pre>{@code
 * try (TestCluster cluster = new TestCluster()) {
 *   TestNode orders = cluster.startStub("orders");
 *   Paceline shop = cluster.start("shop").paceline();
 *   orders.crash();
 *   cluster.awaitConverged();
 * }
 * }</pre>
 *
 * <p>With JUnit, {@link TestClusterExtension} creates and closes the cluster. Starting a node waits
 * until the cluster has converged. Injecting a fault does not wait, so that a test can send
 * requests before the fault is detected.
 *
 * <p>The cluster and its {@link TestNode}s must be used by one thread at a time. Their {@link
 * Paceline}s are thread-safe, and tests with different clusters may run in parallel.
 */
public final class TestCluster implements AutoCloseable {
  private static final String LABEL_PREFIX = "test-";
  private static final String LOOPBACK = "127.0.0.1";
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofSeconds(30);
  private static final long POLL_MILLIS = 5;

  /** Fast timers that still give a node on a busy host 800 ms to refute a suspicion. */
  private static final SwimConfig FAST =
      SwimConfig.local()
          .withProbe(new SwimConfig.Probe(Duration.ofMillis(200), Duration.ofMillis(100), 1, 8))
          .withSuspicion(new SwimConfig.Suspicion(4, 2))
          .withGossip(new SwimConfig.Gossip(Duration.ofMillis(20), 3, Duration.ofSeconds(15), 4))
          .withPushPull(new SwimConfig.PushPull(Duration.ofSeconds(1), Duration.ofSeconds(10)));

  private final String label;
  private final TestNetwork network = new TestNetwork();
  private final List<TestNode> nodes = new ArrayList<>();
  private @Nullable TestNode application;
  private boolean closed;

  /** Creates an empty cluster, without opening any sockets or starting any threads. */
  public TestCluster() {
    this(newLabel());
  }

  private TestCluster(String label) {
    this.label = label;
  }

  /**
   * Configures a framework-managed node so that it can later be passed to {@link #around}. The node
   * becomes a single-member cluster on a free loopback port, with fast timers and a random label.
   * Call this method last, because it replaces the builder's seeds, keys, bind address, label and
   * timers. Thread-safe.
   */
  public static void isolate(Paceline.Builder builder) {
    String label = newLabel();
    PacelineInternals.customizeGossip(
        builder, gossip -> confine(gossip, label).tuning(Tuning.NONE));
  }

  /**
   * Creates a cluster whose first node is already running. The node outlives the cluster, and may
   * join another cluster afterwards. This is intended for frameworks that keep an application
   * running between tests. Thread-safe.
   *
   * @throws IllegalArgumentException if the node's builder was not passed to {@link #isolate}, or
   *     if the node is closed or has peers
   */
  public static TestCluster around(Paceline application) {
    String label = TestNode.driverOf(application).settings().wire().label();
    if (!label.startsWith(LABEL_PREFIX)) {
      throw new IllegalArgumentException(
          application.node() + " was started without TestCluster.isolate(builder)");
    }
    if (TestNode.driverOf(application).isClosed()
        || PacelineInternals.runtime(application).gossipNode().serfMembers().size() > 1) {
      throw new IllegalArgumentException(
          application.node() + " is closed, or is still in another cluster");
    }
    TestCluster cluster = new TestCluster(label);
    cluster.application = cluster.add(application, null);
    return cluster;
  }

  private static String newLabel() {
    return LABEL_PREFIX + UUID.randomUUID();
  }

  private static GossipConfig.Builder confine(GossipConfig.Builder gossip, String label) {
    return gossip
        .bind(LOOPBACK, 0)
        .join(List.of())
        .seedProviders(List.of())
        .keys(List.of())
        .cluster(label)
        .swim(FAST)
        .reconnectInterval(Duration.ofMillis(100));
  }

  // ---- nodes ----

  /** Starts a node without services; see {@link #start(String, UnaryOperator)}. */
  public TestNode start(String name) {
    return start(name, builder -> builder);
  }

  /**
   * Starts a node and then calls {@link #awaitConverged()}. During a partition, the new node joins
   * the nodes that were not passed to {@link #partition}. Reusing a stopped node's name simulates a
   * restart on another port.
   *
   * @param settings applies additional settings, for example {@code builder -> builder.dns(0)}. It
   *     runs on the calling thread
   * @throws IllegalArgumentException if a running node already has this name, or a setting is
   *     invalid
   * @throws IllegalStateException if the cluster is closed
   * @throws UncheckedIOException if a configured port or file is unusable
   * @throws AssertionError if the cluster does not converge
   */
  public TestNode start(String name, UnaryOperator<Paceline.Builder> settings) {
    TestNode node = launch(name, settings, null);
    awaitConverged();
    return node;
  }

  /**
   * Like {@link #startStub(String, HttpHandler)}. The server answers every request with status 200
   * and the node's name as plain text.
   */
  public TestNode startStub(String service) {
    String name = nextName(service);
    return startStub(name, service, StubServer.answering(name));
  }

  /**
   * Starts a stub service, consisting of an HTTP/1.1 server on a free port and a node that
   * registers it. Nodes are named after the service, as in "orders-1" and "orders-2". Blocking
   * behavior and exceptions are the same as for {@link #start(String, UnaryOperator)}.
   *
   * @param handler handles requests for all paths and may be called concurrently. The exchange is
   *     closed when the handler returns
   */
  public TestNode startStub(String service, HttpHandler handler) {
    return startStub(nextName(service), service, requireNonNull(handler, "handler"));
  }

  @SuppressWarnings("AddressSelection") // match the node's address, even if IPv6 is preferred
  private TestNode startStub(String name, String service, HttpHandler handler) {
    StubServer stub = new StubServer(name, new InetSocketAddress(LOOPBACK, 0), handler);
    TestNode node = null;
    try {
      node = launch(name, builder -> builder, stub);
      node.paceline().register(service, stub.port());
    } catch (RuntimeException e) {
      stub.close();
      if (node != null) {
        node.crash();
      }
      throw e;
    }
    awaitConverged();
    return node;
  }

  private String nextName(String service) {
    List<String> taken = nodes.stream().map(TestNode::name).toList();
    int number = 1;
    while (taken.contains(service + "-" + number)) {
      number++;
    }
    return service + "-" + number;
  }

  private TestNode launch(
      String name, UnaryOperator<Paceline.Builder> settings, @Nullable StubServer stub) {
    requireOpen();
    if (nodes.stream().anyMatch(node -> node.name().equals(name) && node.isRunning())) {
      throw new IllegalArgumentException("a node named " + name + " is already running");
    }
    Paceline.Builder builder =
        PacelineInternals.customizeGossip(
            Paceline.builder()
                .node(name)
                .dc(nodes.isEmpty() ? Paceline.DEFAULT_DC : nodes.getFirst().paceline().dc())
                .shutdownHook(false),
            gossip -> confine(gossip, label).join(seeds()));
    try {
      TestNode node = add(settings.apply(builder).prepare(), stub);
      // Activate only after add() has installed the test routing, so that no stream bypasses it.
      node.paceline().activate();
      return node;
    } catch (IOException e) {
      throw new UncheckedIOException("could not start " + name, e);
    }
  }

  private TestNode add(Paceline paceline, @Nullable StubServer stub) {
    TestNode node = new TestNode(paceline, stub, network);
    nodes.stream().filter(old -> old.name().equals(node.name())).forEach(TestNode::crash);
    nodes.removeIf(old -> old.name().equals(node.name()));
    nodes.add(node);
    return node;
  }

  /**
   * Returns the addresses of all running nodes, so that a node started during a fault can find the
   * others later.
   */
  private List<String> seeds() {
    return nodes.stream()
        .filter(TestNode::isRunning)
        .map(node -> LOOPBACK + ":" + node.address().port())
        .toList();
  }

  /**
   * Returns the node that was passed to {@link #around}, such as a Spring application's node.
   *
   * @throws IllegalStateException if the cluster was not created with that method
   */
  public TestNode application() {
    if (application == null) {
      throw new IllegalStateException("this cluster was not created around an application");
    }
    return application;
  }

  // ---- faults ----

  /**
   * Partitions the given nodes from the rest of the cluster by blocking gossip in both directions.
   * The given nodes can still reach each other. Datagrams are dropped and connections hang rather
   * than close, so a crash on the other side does not speed up failure detection. Each call creates
   * a separate group. This method does not block.
   *
   * <p><b>Stub services keep responding</b>, because their requests come from the test rather than
   * from a node. Health checks and DNS are also unaffected. Use {@link TestNode#pause} to simulate
   * an unresponsive service.
   *
   * @throws IllegalArgumentException if no node is given, or one belongs to another cluster
   * @throws IllegalStateException if the cluster is closed
   */
  public void partition(TestNode... side) {
    requireOpen();
    List<TestNode> named = List.of(side);
    if (named.isEmpty() || !nodes.containsAll(named)) {
      throw new IllegalArgumentException(
          "the side of a partition (" + named + ") must be one or more of " + nodes);
    }
    network.separate(named.stream().map(TestNode::address).toList());
  }

  /**
   * Heals all partitions and resumes all paused nodes. This method does not block. The nodes
   * reconnect on their own. Crashed nodes stay down.
   */
  public void heal() {
    network.heal();
    nodes.forEach(TestNode::resume);
  }

  // ---- waiting ----

  /** Like {@link #awaitConverged(Duration)}, with a 30-second timeout. */
  public void awaitConverged() {
    awaitConverged(CONVERGENCE_TIMEOUT);
  }

  /**
   * Blocks until every running, unpaused node has an accurate view of the cluster. For each such
   * node:
   *
   * <ul>
   *   <li>All reachable peers are alive and not suspect. The catalog has finished loading and
   *       matches their published instances, including health.
   *   <li>All stopped, paused or partitioned peers are marked dead or left.
   * </ul>
   *
   * <p>Lookups and choosers reflect this state when the method returns, but listeners may be
   * notified slightly later. As in production, a service whose last instance was on a paused or
   * partitioned node is unknown for a minute, during which choosers keep trying that instance.
   *
   * @throws AssertionError if the timeout expires or the thread is interrupted. The message lists
   *     the remaining differences
   * @throws IllegalStateException if the cluster is closed
   */
  public void awaitConverged(Duration timeout) {
    requireOpen();
    await(timeout, () -> Convergence.differences(nodes, network));
  }

  private static void await(Duration timeout, Supplier<List<String>> differences) {
    long startNanos = System.nanoTime();
    for (List<String> left = differences.get(); !left.isEmpty(); left = differences.get()) {
      String lines = ":\n  " + String.join("\n  ", left);
      if (System.nanoTime() - startNanos >= TimeUnit.NANOSECONDS.convert(timeout)) {
        throw new AssertionError(
            "the cluster did not converge within " + timeout.toMillis() + " ms" + lines);
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted before the cluster converged" + lines, e);
      }
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the cluster is closed");
    }
  }

  /**
   * Stops all nodes and stubs without a graceful leave, and blocks until their ports are free and
   * their threads have exited. Idempotent.
   *
   * <p>The {@link #application} node, if any, keeps running. This method waits for it to declare
   * the other nodes dead and remove them, which takes about a second.
   *
   * @throws AssertionError if the application's node does not remove the others within 30 seconds
   */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      Interrupts.setAside(this::stopNodes);
    }
  }

  private void stopNodes() {
    // Hold a lease on the shared threads. Otherwise, the last node to stop would time out waiting
    // for the test network's threads to exit.
    SharedThreads.Lease lease = SharedThreads.lease();
    try (lease) {
      for (TestNode node : nodes) {
        if (node.equals(application) && node.isRunning()) {
          node.resume();
        } else {
          node.crash();
        }
      }
      network.close();
    }
    SharedThreads.awaitAllIfUnused();
    if (application != null && application.isRunning()) {
      forgetPeers(application);
    }
  }

  private void forgetPeers(TestNode survivor) {
    await(CONVERGENCE_TIMEOUT, () -> Convergence.differences(nodes, network));
    peers(survivor)
        .forEach(peer -> survivor.paceline().gossip().orElseThrow().forceLeave(peer, true).join());
    await(
        CONVERGENCE_TIMEOUT,
        () -> peers(survivor).stream().map(peer -> survivor + " still lists " + peer).toList());
  }

  private static List<String> peers(TestNode node) {
    return PacelineInternals.runtime(node.paceline()).gossipNode().serfMembers().stream()
        .map(Member::name)
        .filter(name -> !name.equals(node.name()))
        .toList();
  }
}
