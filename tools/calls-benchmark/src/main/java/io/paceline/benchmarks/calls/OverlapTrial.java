package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.FaultTrial.Kind.FREEZE;
import static io.paceline.benchmarks.calls.FaultTrial.Kind.KILL;
import static io.paceline.benchmarks.calls.FaultTrial.Kind.PARTITION;
import static io.paceline.benchmarks.calls.FaultTrial.Kind.SILENCE;
import static io.paceline.benchmarks.calls.FaultTrial.Kind.STOP;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.FaultTrial.Fault;
import io.paceline.benchmarks.calls.FaultTrial.Kind;
import io.paceline.benchmarks.calls.OrdersDeployment.Instance;
import io.paceline.testing.RoutedNetwork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The faults of {@link FaultTrial} without its pauses: half of the instances are faulty or
 * recovering at any time. Each fault hits one instance. Not thread-safe.
 */
final class OverlapTrial {
  private static final int AT_ONCE = FaultTrial.INSTANCES / 2;

  /** Kills are the rarest, because the restarts take most of the CPU time. */
  private static final List<Kind> MIX =
      List.of(KILL, STOP, STOP, FREEZE, FREEZE, FREEZE, SILENCE, SILENCE, PARTITION, PARTITION);

  /**
   * The injected faults, each with the requests that ended at the victim before it recovered.
   *
   * @param calls all calls since the first fault, also those to the other instances
   */
  record Result(List<Fault> faults, List<Call> calls, int repetitions) {}

  private record Recovery(Instance instance, Fault fault) {}

  private final OrdersDeployment deployment;
  private final OrdersFaults injector;
  private final Random random;
  private final CallerProcess caller;

  private final List<Instance> healthy;
  private final List<Fault> faults = new ArrayList<>();

  /** Creates a trial. The seed fixes the order of faults; victims also depend on recovery times. */
  OverlapTrial(OrdersDeployment deployment, RoutedNetwork network, long seed) throws Exception {
    this.deployment = deployment;
    this.injector = new OrdersFaults(network, deployment.callerHost());
    this.random = new Random(seed);
    this.caller = deployment.startCaller("/", FaultTrial.LOAD);
    this.healthy = new ArrayList<>(deployment.instances());
  }

  /** Injects the given number of faults and prints each result as it completes. */
  Result run(int count) throws Exception {
    int warmUpCalls = caller.log().size();
    ExecutorService threads = Executors.newCachedThreadPool();
    CompletionService<Recovery> recoveries = new ExecutorCompletionService<>(threads);
    try {
      for (Kind kind : kinds(count)) {
        if (healthy.size() == FaultTrial.INSTANCES - AT_ONCE) {
          onRecovery(recoveries.take().get());
        }
        Instance victim = healthy.remove(random.nextInt(healthy.size()));
        int pauseMillis = random.nextInt(1_000); // avoid syncing with polling
        var unused = recoveries.submit(() -> inject(kind, victim, pauseMillis));
      }
      while (faults.size() < count) {
        onRecovery(recoveries.take().get());
      }
    } finally {
      threads.shutdownNow();
    }
    deployment.awaitExecutions(caller.finish());
    return new Result(
        faults, caller.log().after(warmUpCalls), deployment.executions().repetitions());
  }

  /** Returns the fault sequence, shuffled in batches so that even a short run covers every kind. */
  private List<Kind> kinds(int count) {
    List<Kind> kinds = new ArrayList<>();
    while (kinds.size() < count) {
      List<Kind> round = new ArrayList<>(MIX);
      Collections.shuffle(round, random);
      kinds.addAll(round);
    }
    return kinds.subList(0, count);
  }

  private Recovery inject(Kind kind, Instance victim, int pauseMillis) throws Exception {
    Thread.sleep(pauseMillis);
    int earlierCalls = caller.log().size();
    long effective = injector.inject(Map.of(victim, kind));
    caller.awaitResponseFrom(victim.port());
    List<Call> calls =
        caller.log().after(earlierCalls).stream().filter(it -> it.endedAt(victim.port())).toList();
    return new Recovery(victim, new Fault(kind, List.of(victim.port()), effective, calls));
  }

  private void onRecovery(Recovery recovery) {
    Fault fault = recovery.fault;
    healthy.add(recovery.instance);
    faults.add(fault);
    System.err.printf(
        "%tT fault %d: %s %s; executed twice so far: %d%n",
        System.currentTimeMillis(),
        faults.size(),
        fault.kind().label(),
        fault.ports(),
        deployment.executions().repetitions());
    for (Call call : fault.lost()) {
      double millis = (call.beganNanos() - fault.effectiveNanos()) / 1e6;
      System.err.printf("  lost, began at %+.0f ms: %s%n", millis, call.result());
    }
  }
}
