package io.paceline.faults;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.faults.check.Bounds;
import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Addressed;
import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Delayed;
import io.paceline.faults.history.Fact.Failed;
import io.paceline.faults.history.Fact.Injected;
import io.paceline.faults.history.Fact.Measured;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Fact.Sent;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Notice;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.history.Recorder.OpenOutage;
import io.paceline.faults.history.Reply;
import io.paceline.faults.history.Reply.Endpoint;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.swim.Tuning;
import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.NetworkOptions;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.Traffic;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Simulates a gossip cluster and records its history, to be verified by the same checker as the
 * real runs. The members run the production engine. As in a real run, faults are injected in
 * overlapping pairs and each member is queried once a second.
 */
final class SimulatedHistory {
  private static final String DATACENTER = "paris";
  private static final String SHARED_SERVICE = "web";
  private static final int ROUNDS = 4;
  private static final Duration QUERY_PAUSE = Duration.ofSeconds(1);
  private static final Duration CHURN_PAUSE = Duration.ofSeconds(13);
  private static final Duration RECOVERY = Duration.ofMillis(Bounds.RECOVERY_MILLIS).plusSeconds(8);

  /**
   * The number of seed members. These members host the shared service and are the targets for fault
   * injection.
   */
  private static final int SEEDS = 6;

  /**
   * The largest cluster that counts as small. Small clusters are queried for every service and have
   * too few members to partition off a group.
   */
  private static final int SMALL = 3;

  /** The round-trip time of {@link NetworkOptions#calm}, before per-member latency is added. */
  private static final int BASE_ROUND_TRIP_MILLIS = 2;

  /** The possible values for each member's extra round-trip latency, in milliseconds. */
  enum Distances {
    NONE(0),
    REGION(0, 1, 5, 20),
    WORLD(0, 1, 20, 75, 200);

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<Integer> millis;

    Distances(Integer... millis) {
      this.millis = List.of(millis);
    }
  }

  /** The first four faults affect a member's process, and the others affect the network. */
  private enum Kind {
    KILL,
    POWER_LOSS,
    LEAVE,
    PAUSE,
    PARTITION,
    DEAF,
    MUTE,
    PACKET_LOSS,
    GROUP_PARTITION
  }

  private final SeededRandom random;
  private final Simulation simulation;
  private final Recorder recorder;
  private final List<Tuning> tunings;
  private final List<VirtualNode> nodes = new ArrayList<>();
  private final List<String> services = new ArrayList<>(List.of(SHARED_SERVICE, "nothing"));

  /** Maps each instance to its owner, which re-registers it on every restart. */
  private final Map<Instance, VirtualNode> instances = new LinkedHashMap<>();

  /** The active network fault of each affected member. */
  private final Map<VirtualNode, Kind> networkFaults = new HashMap<>();

  /** The currently partitioned groups. Members of a group can only reach each other. */
  private final List<List<VirtualNode>> partitioned = new ArrayList<>();

  /**
   * A separate generator for sampling, so that query results don't affect which faults a seed
   * produces.
   */
  private final SeededRandom sampling;

  private int ports;
  private boolean isHealed;
  private boolean hasClients = true;

  SimulatedHistory(long seed, int members, Distances distances) {
    this(seed, members, distances, List.of(Tuning.NONE));
  }

  /** Creates a cluster whose members take the given tunings in turn. */
  SimulatedHistory(long seed, int members, Distances distances, List<Tuning> tunings) {
    this.tunings = tunings;
    sampling = new SeededRandom(seed);
    random = new SeededRandom(SeededRandom.mix(seed));
    simulation =
        new Simulation(
            random.nextLong(),
            SimulationOptions.lan()
                .withChecks(SimulationOptions.Checks.NONE)
                .withDataDirectories(true));
    recorder = new Recorder(() -> simulation.now().toMillis());
    List<Integer> millis = Stream.generate(() -> sample(distances.millis)).limit(members).toList();
    int longestRoundTrip = millis.stream().sorted().skip(members - 2L).reduce(0, Integer::sum);
    recorder.add(new Delayed(0, longestRoundTrip + BASE_ROUND_TRIP_MILLIS));
    for (int i = 1; i <= members; i++) {
      VirtualNode node = simulation.addNode("n" + i);
      node.distance(Duration.ofMillis(millis.get(i - 1)));
      nodes.add(node);
      services.add("db-n" + i);
    }
  }

  /** Runs the simulation and returns the recorded history. */
  List<Fact> facts() {
    try {
      play();
    } catch (InvariantViolation e) {
      recorder.add(
          new Failed(recorder.nowMillis(), "an engine", e + ", caused by " + e.getCause()));
    }
    return recorder.history();
  }

  private void play() {
    for (VirtualNode node : nodes) {
      recorder.add(new Addressed(0, node.name(), node.address().host()));
      recorder.add(new Watching(0, observer(node), services));
      start(node);
      if (seeds().contains(node)) {
        deploy(node, SHARED_SERVICE);
      }
      deploy(node, "db-" + node.name());
    }
    Duration halfOfStartup = Duration.ofSeconds(nodes.size() <= SMALL ? 5 : 15);
    simulation.run(halfOfStartup);
    measureTraffic(halfOfStartup);
    nodes.forEach(this::measure);
    recorder.add(new Phase(recorder.nowMillis(), Phase.Kind.SETTLED));
    repeat(QUERY_PAUSE, () -> nodes.stream().filter(node -> !node.isPaused()).forEach(this::query));
    repeat(CHURN_PAUSE, this::churn);
    for (int round = 0; round < ROUNDS; round++) {
      simulation.run(round % 2 == 0 ? Duration.ofSeconds(5) : RECOVERY);
      playPair();
    }
    isHealed = true;
    recorder.add(new Phase(recorder.nowMillis(), Phase.Kind.HEALED));
    simulation.run(RECOVERY);
    nodes.forEach(node -> query(node, services));
    nodes.forEach(this::measure);
    hasClients = false; // the views had to converge by now
    simulation.run(Duration.ofMillis(Bounds.WORK_MILLIS).minus(RECOVERY));
    measureTraffic(Duration.ofMillis(Bounds.WORK_PERIOD_MILLIS));
  }

  /** Runs the simulation for a while, and records what each node sends. */
  private void measureTraffic(Duration period) {
    long fromMillis = recorder.nowMillis();
    Map<String, Traffic> meters = new LinkedHashMap<>();
    nodes.forEach(node -> meters.put(node.name(), Traffic.of(simulation, node::equals)));
    simulation.run(period);
    meters.forEach(
        (name, meter) ->
            recorder.add(
                new Sent(
                    fromMillis,
                    recorder.nowMillis(),
                    name,
                    meter.packets(),
                    meter.streamsOpened(),
                    meter.streamMessages())));
  }

  /**
   * Records a node's resource usage. In the simulator, timers stand in for threads and open
   * connections for file descriptors. A connection's own timer is no thread, so it is left out.
   */
  private void measure(VirtualNode node) {
    recorder.add(
        new Measured(
            recorder.nowMillis(),
            node.name(),
            node.heapBytes() / 1024,
            node.timers() - node.openStreams(),
            node.openStreams()));
  }

  private List<VirtualNode> seeds() {
    return nodes.subList(0, Math.min(SEEDS, nodes.size()));
  }

  private Kind anyKind() {
    return nodes.size() > SMALL && random.nextInt(4) == 0
        ? Kind.GROUP_PARTITION
        : any(List.copyOf(EnumSet.range(Kind.KILL, Kind.PACKET_LOSS)));
  }

  private void playPair() {
    Kind first = anyKind();
    Kind second = anyKind();
    VirtualNode victim = any(seeds());
    boolean needSamePart = needsProcess(first) == needsProcess(second);
    VirtualNode other =
        any(seeds().stream().filter(one -> !needSamePart || !one.equals(victim)).toList());
    Duration delay = Duration.ofMillis(random.nextInt(8_000));
    Duration firstEnd = delay.plus(duration());
    Duration secondEnd = delay.plus(duration());
    inject(first, victim, firstEnd);
    simulation.schedule(delay, () -> inject(second, other, secondEnd.minus(delay)));
    simulation.run(firstEnd.compareTo(secondEnd) > 0 ? firstEnd : secondEnd);
  }

  private static boolean needsProcess(Kind kind) {
    return kind.compareTo(Kind.PAUSE) <= 0;
  }

  /** Picks a fault's duration. Some last long enough for the other fault's target to recover. */
  private Duration duration() {
    return Duration.ofMillis(random.nextInt(500, random.nextInt(4) == 0 ? 90_000 : 25_000));
  }

  private void inject(Kind kind, VirtualNode node, Duration time) {
    recorder.add(
        new Injected(recorder.nowMillis(), kind.name().toLowerCase(Locale.ROOT), node.name()));
    Runnable repair =
        switch (kind) {
          case KILL -> stop(node, () -> node.crash(true), Outage.Kind.UNREACHABLE);
          case POWER_LOSS -> stop(node, () -> node.crash(false), Outage.Kind.PARTITIONED);
          case LEAVE ->
              stop(node, () -> node.command(new Command.Leave()), Outage.Kind.UNREACHABLE);
          case PAUSE -> pause(node);
          case PARTITION, DEAF, MUTE ->
              disrupt(node, kind, names(List.of(node)), Outage.Kind.PARTITIONED);
          case PACKET_LOSS ->
              disrupt(
                  node,
                  kind,
                  nodes.size() <= SMALL ? names(nodes) : List.of(Outage.ALL_HOSTS),
                  Outage.Kind.LOSSY);
          case GROUP_PARTITION -> partitionGroupOf(node);
        };
    simulation.schedule(time, repair);
  }

  private Runnable stop(VirtualNode node, Runnable end, Outage.Kind kind) {
    OpenOutage outage = recorder.begin(node.name(), kind);
    end.run();
    // It is not known when a leaving process ends, so only the start of its successor is recorded.
    Runnable endDown =
        node.isUp()
            ? () -> recorder.begin(node.name(), Outage.Kind.STARTING).end()
            : recorder.begin(node.name(), Outage.Kind.DOWN)::end;
    return () -> {
      // The node hasn't finished leaving yet.
      if (node.isUp()) {
        node.crash(true);
      }
      endDown.run();
      start(node);
      outage.end();
    };
  }

  private Runnable pause(VirtualNode node) {
    OpenOutage outage = recorder.begin(node.name(), Outage.Kind.PAUSED);
    node.pause();
    return () -> {
      node.resume();
      outage.end();
    };
  }

  /** Partitions up to half of the cluster from the rest. */
  private Runnable partitionGroupOf(VirtualNode node) {
    int size = random.nextInt(2, nodes.size() / 2 + 1);
    List<VirtualNode> group =
        Stream.iterate(node, previous -> any(nodes)).distinct().limit(size).toList();
    partitioned.add(group);
    Runnable repair = disrupt(node, Kind.GROUP_PARTITION, names(group), Outage.Kind.PARTITIONED);
    return () -> {
      partitioned.remove(group);
      repair.run();
    };
  }

  private static List<String> names(List<VirtualNode> some) {
    return some.stream().map(VirtualNode::name).toList();
  }

  private Runnable disrupt(VirtualNode node, Kind kind, List<String> affected, Outage.Kind as) {
    List<OpenOutage> outages = affected.stream().map(one -> recorder.begin(one, as)).toList();
    networkFaults.put(node, kind);
    applyNetworkFaults();
    return () -> {
      networkFaults.remove(node);
      applyNetworkFaults();
      outages.forEach(OpenOutage::end);
    };
  }

  /**
   * Heals the network and reapplies the active faults, since the simulator cannot undo just one.
   */
  private void applyNetworkFaults() {
    simulation.heal();
    simulation.network(
        NetworkOptions.calm().withLoss(networkFaults.containsValue(Kind.PACKET_LOSS) ? 0.1 : 0));
    for (List<VirtualNode> group : partitioned) {
      simulation.split(List.of(group, nodes.stream().filter(one -> !group.contains(one)).toList()));
    }
    for (VirtualNode from : nodes) {
      for (VirtualNode to : nodes) {
        if (isBlocked(from, Kind.MUTE) || isBlocked(to, Kind.DEAF)) {
          simulation.block(from, to);
        }
      }
    }
  }

  private boolean isBlocked(VirtualNode node, Kind direction) {
    return networkFaults.get(node) == Kind.PARTITION || networkFaults.get(node) == direction;
  }

  private void start(VirtualNode node) {
    node.start(names(seeds()), tunings.get(node.index() % tunings.size()));
    instances.forEach(
        (instance, owner) -> {
          if (owner.equals(node)) {
            register(node, instance);
          }
        });
  }

  private void deploy(VirtualNode node, String service) {
    Instance instance = new Instance(service, ++ports, node.name(), node.name());
    instances.put(instance, node);
    register(node, instance);
    record(instance, Changed.State.HEALTHY, "it is registered");
  }

  private static void register(VirtualNode node, Instance instance) {
    node.command(
        new Command.Register(
            InstanceBuilder.of(instance.service())
                .node(node.name())
                .id("i" + instance.port())
                .port(instance.port())
                .build()));
  }

  /** Replaces one instance of the shared service. */
  private void churn() {
    Instance old =
        any(
            instances.keySet().stream()
                .filter(one -> one.service().equals(SHARED_SERVICE))
                .toList());
    VirtualNode node = simulation.node(old.owner());
    if (!isHealed && responds(node)) {
      instances.remove(old);
      node.command(new Command.Deregister("i" + old.port()));
      record(old, Changed.State.DEAD, "it was deregistered");
      deploy(node, SHARED_SERVICE);
    }
  }

  private void record(Instance instance, Changed.State state, String cause) {
    recorder.add(new Changed(recorder.nowMillis(), instance, state, Notice.AT_ONCE, cause));
  }

  /**
   * Queries a member. In large clusters, queries only a sample of the services, preferring any that
   * the member reports as absent.
   */
  private void query(VirtualNode node) {
    if (nodes.size() <= SMALL) {
      query(node, services);
      return;
    }
    List<String> single = services.subList(2, services.size());
    List<String> absent = node.isUp() ? absent(node.catalog(), single) : List.of();
    query(node, List.of(SHARED_SERVICE, "nothing", sample(absent.isEmpty() ? single : absent)));
  }

  private static List<String> absent(CatalogSnapshot catalog, List<String> names) {
    return catalog.services().size() > names.size() || !catalog.freshness().isCurrent()
        ? List.of()
        : names.stream().filter(name -> catalog.service(name).isAbsent()).toList();
  }

  private <T> T sample(List<T> list) {
    return list.get(sampling.nextInt(list.size()));
  }

  private void query(VirtualNode node, List<String> names) {
    long nowMillis = recorder.nowMillis();
    for (String service : names) {
      Reply reply = responds(node) ? reply(node.catalog().service(service)) : Reply.none("down");
      recorder.add(new Answered(nowMillis, nowMillis, observer(node), service, reply));
    }
  }

  private static boolean responds(VirtualNode node) {
    return node.isUp() && !node.isPaused() && node.localMember().status().isUp();
  }

  private static Reply reply(ServiceView view) {
    String reason = view.freshness().reason();
    List<Endpoint> endpoints =
        view.entries().stream().map(one -> new Endpoint(one.address(), one.port())).toList();
    return view.isInconclusive()
        ? Reply.unknown(reason)
        : Reply.of(endpoints, !view.freshness().isCurrent(), reason);
  }

  private static Observer observer(VirtualNode node) {
    return new Observer(node.name(), DATACENTER, Observer.Api.JAVA);
  }

  private void repeat(Duration pause, Runnable step) {
    simulation.schedule(
        pause,
        () -> {
          if (hasClients) {
            step.run();
            repeat(pause, step);
          }
        });
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }
}
