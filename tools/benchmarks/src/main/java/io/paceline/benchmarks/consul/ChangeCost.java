package io.paceline.benchmarks.consul;

import com.sun.management.ThreadMXBean;
import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Measures the cost of one instance update on a member that merges gossip with Consul's catalog. It
 * prints the CPU time and the allocated bytes of all Java threads, for each number of services. A
 * peer in the same JVM owns the other instances.
 *
 * <pre>
 * ChangeCost SERVER CHANGES SERVICES...
 * </pre>
 */
public final class ChangeCost {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private ChangeCost() {}

  public static void main(String[] args) throws Exception {
    int changes = Integer.parseInt(args[1]);
    List<Integer> sizes = Arrays.stream(args).skip(2).map(Integer::valueOf).toList();
    for (boolean warm : List.of(false, true)) {
      for (int services : sizes) {
        String row = measure(args[0], services, changes);
        if (warm) {
          System.out.println(row);
        }
      }
    }
  }

  private static String measure(String server, int services, int changes) throws Exception {
    try (Paceline peer = Paceline.builder().bind("127.0.0.1:0").start();
        Paceline member =
            Paceline.builder()
                .bind("127.0.0.1:0")
                .join("127.0.0.1:" + peer.gossip().orElseThrow().address().getPort())
                .consul(server)
                .consulRegister(false)
                .start()) {
      member.catalog().ready().join();
      CompletableFuture.allOf(
              IntStream.range(0, services)
                  .mapToObj(i -> ServiceInstance.builder("app-" + i).port(80).build())
                  .map(instance -> peer.registry().register(instance, List.of()))
                  .toArray(CompletableFuture[]::new))
          .join();
      member.service("app-" + (services - 1)).await(Duration.ofMinutes(1));
      member.catalog().watch("app-0", event -> {});
      member.catalog().load("app-0").join();

      long nanos = -cpuNanos();
      long bytes = -allocatedBytes();
      for (int i = 0; i < changes; i++) {
        member.register(ServiceInstance.builder("app-0").port(1000 + i).build());
      }
      nanos += cpuNanos();
      bytes += allocatedBytes();
      return String.format(
          Locale.ROOT, "%8d %14.0f %14.1f", services, nanos / 1e3 / changes, bytes / 1e3 / changes);
    }
  }

  private static long cpuNanos() {
    return sum(THREADS.getThreadCpuTime(THREADS.getAllThreadIds()));
  }

  private static long allocatedBytes() {
    return sum(THREADS.getThreadAllocatedBytes(THREADS.getAllThreadIds()));
  }

  /** Sums per-thread counters, skipping the -1 reported for threads that have just exited. */
  private static long sum(long[] perThread) {
    return Arrays.stream(perThread).filter(value -> value > 0).sum();
  }
}
