package io.paceline.benchmarks.faults;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs the fault matrix: clusters of Paceline and of Serf with LAN timing, at the same time on the
 * same machine, under the same faults. Needs root, {@code ip} and {@code iptables}.
 *
 * <p>{@code tools/benchmarks/faults/run} builds what it needs and runs it; its README describes the
 * rows.
 */
public final class FaultMatrix {
  private static final int LOAD_SECONDS = 10;

  private FaultMatrix() {}

  /** Takes {@code --name=value} options: see {@link Options}. */
  public static void main(String[] args) throws Exception {
    Options options = Options.parse(args);
    AgentKind ours = AgentKind.paceline(options.jar, options.archive);
    AgentKind theirs = AgentKind.serf(options.serf);
    if (!options.compare.isEmpty()) {
      compare(List.of(ours, theirs), options);
      return;
    }
    Results results = new Results(options.results);
    LoadAverage load = new LoadAverage();
    ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
    sampler.scheduleAtFixedRate(load::sample, 0, LOAD_SECONDS, TimeUnit.SECONDS);
    run(List.of(ours, theirs), options, results);
    sampler.shutdownNow();
    System.out.println(new MatrixTable(results, ours.label(), theirs.label()).print(options.rows));
    System.out.printf(
        "%d nodes, profile %s, %d clusters of each kind at a time; JVM flags %s%s; %s%n",
        options.nodes,
        options.profile,
        options.lanes,
        AgentKind.JVM_FLAGS,
        options.archive.isPresent() ? " and a class data archive" : "",
        load);
  }

  private static void compare(List<AgentKind> kinds, Options options)
      throws InterruptedException, ExecutionException {
    FutureTask<String> table = new FutureTask<>(() -> new SimulatorComparison(options).run(kinds));
    Thread thread = new Thread(table, "comparison");
    thread.start();
    join(List.of(thread));
    System.out.println(table.get());
  }

  private static void run(List<AgentKind> kinds, Options options, Results results)
      throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (AgentKind kind : kinds) {
      Lanes lanes = new Lanes(kind, options, results);
      for (int i = 0; i < options.lanes; i++) {
        int lane = i;
        Thread thread = new Thread(() -> lanes.run(lane), kind.label() + " lane " + lane);
        threads.add(thread);
        thread.start();
      }
    }
    join(threads);
  }

  /**
   * Waits for the threads. JVM shutdown interrupts them so that they clean up agents and networks.
   */
  private static void join(List<Thread> threads) throws InterruptedException {
    Thread onExit = new Thread(() -> interrupt(threads));
    Runtime.getRuntime().addShutdownHook(onExit);
    for (Thread thread : threads) {
      thread.join();
    }
    Runtime.getRuntime().removeShutdownHook(onExit);
  }

  private static void interrupt(List<Thread> threads) {
    threads.forEach(Thread::interrupt);
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /** The load average of the machine during a run. */
  private static final class LoadAverage {
    private final List<Double> samples = new ArrayList<>();

    synchronized void sample() {
      samples.add(ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    @Override
    public synchronized String toString() {
      List<Double> sorted = samples.stream().sorted().toList();
      if (sorted.isEmpty()) {
        return "load average: unknown";
      }
      return String.format(
          Locale.ROOT,
          "load average over one minute: %.1f to %.1f, median %.1f, on %d processors",
          sorted.get(0),
          sorted.get(sorted.size() - 1),
          sorted.get(sorted.size() / 2),
          Runtime.getRuntime().availableProcessors());
    }
  }
}
