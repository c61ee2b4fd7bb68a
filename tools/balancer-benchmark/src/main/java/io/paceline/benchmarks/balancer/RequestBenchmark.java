package io.paceline.benchmarks.balancer;

import io.paceline.differential.JdkHost;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.HarnessThreads;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import io.paceline.testing.differential.Workload;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the CPU cost of sending HTTP requests (half of them POSTs) to three loopback instances.
 * Batches with and without Paceline are interleaved in one JVM so that they see the same compiled
 * code and background noise.
 *
 * <p>CPU time is summed over all Java threads except the server threads. JIT compilation and
 * garbage collection are not included.
 *
 * <p>Each variant warms up with 20,480 requests, enough to trigger the optimizing compiler. {@code
 * -Xbatch} makes callers wait for compilation instead of competing with it for CPU, so warm-up
 * doesn't depend on the machine's speed.
 */
@BenchmarkMode(Mode.SingleShotTime)
@Warmup(iterations = 8)
@Measurement(iterations = 6)
@Fork(value = 1, jvmArgsAppend = "-Xbatch")
@State(Scope.Thread)
@SuppressWarnings("NullAway.Init") // fields are initialized by JMH
public class RequestBenchmark {
  private static final int CALLERS = 8;
  private static final int REQUESTS_EACH = 32;
  private static final int BATCHES = 10;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  @Param({"Jdk", "OkHttp", "RestClient", "RestTemplate", "WebClient", "Feign"})
  public String client;

  private Deployment deployment;
  private Host.Client plain;
  private Host.Client paceline;

  @Setup
  public void start() throws Exception {
    String name = JdkHost.class.getPackageName() + "." + client + "Host";
    Host host = Class.forName(name).asSubclass(Host.class).getConstructor().newInstance();
    deployment = new Deployment(host, Workload.healthy(3));
    plain = host.open(Side.PLAIN, deployment);
    paceline = host.open(Side.PACELINE, deployment);
  }

  @TearDown
  public void stop() throws IOException {
    deployment.close();
  }

  @Benchmark
  public void alternate(CpuTotals totals) throws Exception {
    for (int i = 0; i < BATCHES; i++) {
      totals.referenceNanos += batchNanos(plain);
      totals.measuredNanos += batchNanos(paceline);
      totals.requests += CALLERS * REQUESTS_EACH;
    }
  }

  private static long batchNanos(Host.Client client) throws Exception {
    Callable<Void> caller =
        () -> {
          for (int id = 0; id < REQUESTS_EACH; id += 2) {
            client.send(new Order(id, Order.Kind.SHORT, "GET", ""));
            client.send(new Order(id + 1, Order.Kind.SHORT, "POST", "order"));
          }
          return null;
        };
    Map<Long, Long> before = nanosByThread();
    for (Future<Void> result :
        HarnessThreads.CLIENTS.invokeAll(Collections.nCopies(CALLERS, caller))) {
      result.get();
    }
    return nanosByThread().entrySet().stream()
        .mapToLong(it -> Math.max(0, it.getValue() - before.getOrDefault(it.getKey(), 0L)))
        .sum();
  }

  private static Map<Long, Long> nanosByThread() {
    Set<String> excluded = Set.of(HarnessThreads.SERVER_NAME, Thread.currentThread().getName());
    Map<Long, Long> nanos = new HashMap<>();
    for (ThreadInfo thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
      if (thread != null && !excluded.contains(thread.getThreadName())) {
        nanos.put(thread.getThreadId(), THREADS.getThreadCpuTime(thread.getThreadId()));
      }
    }
    return nanos;
  }
}
