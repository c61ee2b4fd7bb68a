package io.paceline.benchmarks.seeds;

import io.paceline.Paceline;
import io.paceline.gossip.cluster.MemberStatus;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Releases ten nodes in this JVM at the same moment, with the same key and seed and the default
 * timers. A round ends when each node is ready and shows all ten as alive. {@code
 * tools/benchmarks/seeds/run} provides the network, and runs this as {@code SEED ROUNDS ADDRESS…}.
 */
public final class FormationBenchmark {
  private static final Duration ROUND_MAX = Duration.ofSeconds(60);
  private static final double GOAL_SECONDS = 3;
  private static final long POLL_MILLIS = 10;

  private FormationBenchmark() {}

  /** Prints a row of a table, and exits with 1 if a round formed no cluster. */
  public static void main(String[] args) throws Exception {
    String seed = args[0];
    int rounds = Integer.parseInt(args[1]);
    List<String> addresses = List.of(args).subList(2, args.length);
    List<Double> seconds = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(addresses.size());
    try {
      for (int round = 0; round < rounds; round++) {
        OptionalDouble time = round(seed, addresses, threads);
        time.ifPresent(seconds::add);
        System.err.printf("round %d: %.2f s%n", round + 1, time.orElse(Double.NaN));
      }
    } finally {
      threads.shutdownNow();
    }
    Collections.sort(seconds);
    System.out.printf(
        "| `%s` | %d of %d | %d | %.2f s | %.2f s | %.2f s |%n",
        seed,
        seconds.size(),
        rounds,
        seconds.stream().filter(time -> time <= GOAL_SECONDS).count(),
        percentile(seconds, 50),
        percentile(seconds, 95),
        percentile(seconds, 100));
    System.exit(seconds.size() == rounds ? 0 : 1);
  }

  private static double percentile(List<Double> sorted, int percent) {
    return sorted.isEmpty() ? Double.NaN : sorted.get((sorted.size() * percent + 99) / 100 - 1);
  }

  /** The time from the release, so it includes the start of the nodes; empty if they failed. */
  private static OptionalDouble round(String seed, List<String> addresses, ExecutorService threads)
      throws Exception {
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    CountDownLatch release = new CountDownLatch(1);
    List<Future<Paceline>> starting = new ArrayList<>();
    for (String address : addresses) {
      Paceline.Builder builder =
          Paceline.builder().bind(address).join(seed).key(Base64.getEncoder().encodeToString(key));
      starting.add(
          threads.submit(
              () -> {
                release.await();
                return builder.shutdownHook(false).start();
              }));
    }
    long startNanos = System.nanoTime();
    release.countDown();
    List<Paceline> nodes = new ArrayList<>();
    try {
      for (Future<Paceline> node : starting) {
        nodes.add(node.get());
      }
      while (!nodes.stream().allMatch(node -> isComplete(node, addresses.size()))) {
        if (System.nanoTime() - startNanos > ROUND_MAX.toNanos()) {
          return OptionalDouble.empty();
        }
        Thread.sleep(POLL_MILLIS);
      }
      return OptionalDouble.of((System.nanoTime() - startNanos) / 1e9);
    } finally {
      for (Future<?> stopped : nodes.stream().map(n -> threads.submit(n::abort)).toList()) {
        stopped.get();
      }
    }
  }

  private static boolean isComplete(Paceline node, int size) {
    return node.catalog().snapshot().freshness().isCurrent()
        && node.node().members().stream().filter(m -> m.status() == MemberStatus.ALIVE).count()
            == size;
  }
}
