package io.paceline.benchmarks.calls;

import static java.util.stream.Collectors.joining;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.OrdersDeployment.Instance;
import io.paceline.testing.RoutedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjDoubleConsumer;

/**
 * Injects random faults into the instances while a Spring application sends them POSTs. Each fault
 * lasts 5 s, and the next one begins when all instances receive requests again. Not thread-safe.
 */
final class FaultTrial {
  static final Duration FAULT = Duration.ofSeconds(5);

  /** Enough threads for 200 requests per second, even if half of them hang until they time out. */
  private static final int THREADS = 250;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration IDLE = Duration.ofSeconds(10);

  private static final int MAX_LISTED_FAILURES = 20;

  /** The fault types. The first five affect a single instance. */
  enum Kind {
    CRASH,
    SHUTDOWN,
    HANG,
    UNREACHABLE,
    /** The caller cannot reach the instance, but the instance's peers and the registry can. */
    PARTITION,
    /** Two or three instances fail at once, each with one of the single-instance faults. */
    SEVERAL,
    HALF_UNREACHABLE,
    /** A control that shows how many requests fail without any injected fault. */
    NONE;

    static final List<Kind> SINGLE = List.of(CRASH, SHUTDOWN, HANG, UNREACHABLE, PARTITION);

    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * A fault and the requests attributed to it, from shortly before its injection until the next
   * fault.
   *
   * @param effectiveNanos when the fault took effect; requests that started earlier count as in
   *     flight
   */
  record Fault(Kind kind, long effectiveNanos, List<Call> calls) {
    void report(ObjDoubleConsumer<String> samples) {
      List<Call> failed = calls.stream().filter(Call::failed).toList();
      long inFlight = failed.stream().filter(call -> call.beganNanos() < effectiveNanos).count();
      samples.accept(kind.label(), failed.size());
      samples.accept(kind.label() + "-in-flight", (double) inFlight);
      samples.accept(kind.label() + "-requests", calls.size());
      if (kind != Kind.NONE) {
        samples.accept("any", failed.size());
      }
    }

    /** Lists the first failed requests, with their times relative to the fault. */
    String timeline() {
      return calls.stream()
          .filter(Call::failed)
          .sorted(Comparator.comparingLong(Call::beganNanos))
          .limit(MAX_LISTED_FAILURES)
          .map(
              call ->
                  String.format(
                      Locale.ROOT,
                      "  sent at %+d ms to %s%n",
                      TimeUnit.NANOSECONDS.toMillis(call.beganNanos() - effectiveNanos),
                      call.result().ports()))
          .collect(joining());
    }
  }

  private record Injection(Kind kind, List<Integer> ports, long fromNanos, long effectiveNanos) {}

  private final OrdersDeployment deployment;
  private final RoutedNetwork network;
  private final OrdersFaults injector;
  private final Random random;
  private final CallerProcess caller;

  /** Creates a trial. A given seed produces the same sequence of faults for every system. */
  FaultTrial(OrdersDeployment deployment, RoutedNetwork network, int rate, long seed)
      throws Exception {
    this.deployment = deployment;
    this.network = network;
    this.injector = new OrdersFaults(network, deployment.callerHost());
    this.random = new Random(seed);
    this.caller = deployment.startCaller("/", new CallerProcess.Load(rate, THREADS, TIMEOUT));
  }

  /**
   * Runs a fault-free baseline, injects {@code count} faults, and logs the causes of failed
   * requests.
   */
  void run(int count, ObjDoubleConsumer<String> samples) throws Exception {
    List<Injection> injections = new ArrayList<>(List.of(inject(Kind.NONE)));
    for (Kind kind : schedule(count)) {
      injections.add(inject(kind));
    }
    List<Call> calls = caller.finish();
    for (int i = 0; i < injections.size(); i++) {
      Injection it = injections.get(i);
      long to = i + 1 < injections.size() ? injections.get(i + 1).fromNanos : Long.MAX_VALUE;
      List<Call> own =
          calls.stream()
              .filter(c -> c.beganNanos() >= it.fromNanos && c.beganNanos() < to)
              .toList();
      Fault fault = new Fault(it.kind, it.effectiveNanos, own);
      System.out.println(it.kind.label() + " " + it.ports);
      System.out.print(CallLog.summarize(own) + fault.timeline());
      fault.report(samples);
    }
    deployment.awaitExecutions(calls);
    measureIdleTraffic(samples);
    samples.accept("duplicates", deployment.executions().duplicates());
  }

  /**
   * Returns {@code count} fault types in random order, using every type once before repeating any.
   */
  private List<Kind> schedule(int count) {
    List<Kind> kinds = new ArrayList<>();
    while (kinds.size() < count) {
      List<Kind> round = new ArrayList<>(EnumSet.complementOf(EnumSet.of(Kind.NONE)));
      Collections.shuffle(round, random);
      kinds.addAll(round);
    }
    return kinds.subList(0, count);
  }

  private void measureIdleTraffic(ObjDoubleConsumer<String> samples) throws Exception {
    ExecutionLog executions = deployment.executions();
    long checks = executions.healthChecks();
    long packets = network.packets();
    Thread.sleep(IDLE.toMillis());
    double seconds = (double) IDLE.toSeconds();
    samples.accept("idle-checks", (executions.healthChecks() - checks) / seconds);
    samples.accept("idle-packets", (network.packets() - packets) / seconds);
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
    Thread.sleep(TIMEOUT.toMillis()); // let the affected requests finish
    List<Integer> ports = victims.keySet().stream().map(Instance::port).toList();
    return new Injection(kind, ports, from, effective);
  }

  private Map<Instance, Kind> victims(Kind kind) {
    List<Instance> shuffled = new ArrayList<>(deployment.instances());
    Collections.shuffle(shuffled, random);
    int count =
        switch (kind) {
          case NONE -> 0;
          case SEVERAL -> Math.min(2 + random.nextInt(2), shuffled.size());
          case HALF_UNREACHABLE -> shuffled.size() / 2;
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
