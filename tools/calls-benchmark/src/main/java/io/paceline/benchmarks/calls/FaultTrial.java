package io.paceline.benchmarks.calls;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.OrdersDeployment.Instance;
import io.paceline.testing.RoutedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A Spring application sends 200 POSTs a second to eight instances, which suffer random faults.
 * Each fault lasts 5 s. The next one begins when all instances get calls again. Not thread-safe.
 */
final class FaultTrial {
  static final int INSTANCES = 8;
  static final Duration FAULT = Duration.ofSeconds(5);

  /**
   * Has enough threads to sustain the rate even if half of the requests hang until they time out.
   */
  static final CallerProcess.Load LOAD = new CallerProcess.Load(200, 250, Duration.ofSeconds(2));

  private static final Duration IDLE = Duration.ofSeconds(10);

  /** The kinds of fault. The first five hit one instance. */
  enum Kind {
    KILL("kill"),
    STOP("stop"),
    FREEZE("freeze"),
    SILENCE("silent host"),
    /** Only the caller cannot reach the instance. Its peers and the registry can. */
    PARTITION("partition"),
    /** Two or three instances fail at once, each with one of the single-instance faults. */
    SEVERAL("several"),
    HALF_SILENT("half silent"),
    /** A control that shows how many requests fail without any injected fault. */
    NONE("no fault");

    static final List<Kind> SINGLE = List.of(KILL, STOP, FREEZE, SILENCE, PARTITION);

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  /**
   * A fault and the requests sent from just before it until the next fault.
   *
   * @param ports the ports of the affected instances
   * @param effectiveNanos when the fault took effect; earlier requests count as in flight
   */
  record Fault(Kind kind, List<Integer> ports, long effectiveNanos, List<Call> calls) {
    List<Call> lost() {
      return calls.stream().filter(Call::failed).toList();
    }

    boolean wasInFlight(Call call) {
      return call.beganNanos() < effectiveNanos;
    }

    /** Returns the calls that began while the fault lasted. */
    List<Call> during() {
      return calls.stream()
          .filter(call -> !wasInFlight(call))
          .filter(call -> call.beganNanos() < effectiveNanos + FAULT.toNanos())
          .toList();
    }
  }

  /** The injected faults, the number of duplicate executions, and the idle traffic per second. */
  record Result(List<Fault> faults, int repetitions, double idleChecks, double idlePackets) {}

  private record Injection(Kind kind, List<Integer> ports, long fromNanos, long effectiveNanos) {}

  private final OrdersDeployment deployment;
  private final RoutedNetwork network;
  private final OrdersFaults injector;
  private final Random random;
  private final CallerProcess caller;

  /** The same seed gives each system the same faults. */
  FaultTrial(OrdersDeployment deployment, RoutedNetwork network, long seed) throws Exception {
    this.deployment = deployment;
    this.network = network;
    this.injector = new OrdersFaults(network, deployment.callerHost());
    this.random = new Random(seed);
    this.caller = deployment.startCaller("/", LOAD);
  }

  /** Runs the trial. Each round injects one fault of each kind, in random order. */
  Result run(int rounds) throws Exception {
    List<Injection> injections = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
      Collections.shuffle(kinds, random);
      for (Kind kind : kinds) {
        injections.add(inject(kind));
      }
    }
    List<Call> calls = caller.finish();
    List<Fault> faults = new ArrayList<>();
    for (int i = 0; i < injections.size(); i++) {
      Injection it = injections.get(i);
      long to = i + 1 < injections.size() ? injections.get(i + 1).fromNanos : Long.MAX_VALUE;
      List<Call> own =
          calls.stream()
              .filter(c -> c.beganNanos() >= it.fromNanos && c.beganNanos() < to)
              .toList();
      faults.add(new Fault(it.kind, it.ports, it.effectiveNanos, own));
    }
    deployment.awaitExecutions(calls);
    return withIdleTraffic(faults);
  }

  private Result withIdleTraffic(List<Fault> faults) throws Exception {
    ExecutionLog executions = deployment.executions();
    long checks = executions.healthChecks();
    long packets = network.packets();
    Thread.sleep(IDLE.toMillis());
    double seconds = (double) IDLE.toSeconds();
    return new Result(
        faults,
        executions.repetitions(),
        (executions.healthChecks() - checks) / seconds,
        (network.packets() - packets) / seconds);
  }

  private Injection inject(Kind kind) throws Exception {
    Map<Instance, Kind> victims = victims(kind);
    // Pause for a random time so that faults are not synchronized with a system's polling.
    long from = System.nanoTime();
    Thread.sleep(500 + random.nextInt(1_000));

    long effective = injector.inject(victims);
    for (Instance instance : deployment.instances()) {
      caller.awaitResponseFrom(instance.port());
    }
    Thread.sleep(LOAD.timeout().toMillis()); // let the affected requests finish
    List<Integer> ports = victims.keySet().stream().map(Instance::port).toList();
    return new Injection(kind, ports, from, effective);
  }

  private Map<Instance, Kind> victims(Kind kind) {
    List<Instance> shuffled = new ArrayList<>(deployment.instances());
    Collections.shuffle(shuffled, random);
    int count =
        switch (kind) {
          case NONE -> 0;
          case SEVERAL -> 2 + random.nextInt(2);
          case HALF_SILENT -> shuffled.size() / 2;
          default -> 1;
        };
    Map<Instance, Kind> victims = new LinkedHashMap<>();
    for (Instance instance : shuffled.subList(0, count)) {
      victims.put(
          instance,
          kind == Kind.SEVERAL ? Kind.SINGLE.get(random.nextInt(Kind.SINGLE.size())) : kind);
    }
    return victims;
  }
}
