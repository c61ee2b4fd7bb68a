package io.paceline.testing.differential;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The result of one workload run, with or without Paceline.
 *
 * @param failures the exception or unexpected response for each failed request
 * @param duplicates the requests that were executed more than once
 * @param connections the number of TCP connections established
 * @param threads the number of threads started while the requests ran
 */
record Outcome(Map<Order, String> failures, Set<Order> duplicates, long connections, long threads) {
  /**
   * Runs the workload. For accurate counts, nothing else may be running in this JVM or its network
   * namespace.
   */
  static Outcome measure(Host host, Side side, Workload workload) throws Exception {
    try (Deployment deployment = new Deployment(host, workload)) {
      Host.Client client = host.open(side, deployment);
      Map<Order, String> failures = new ConcurrentHashMap<>();
      Consumer<Order> send =
          order -> {
            String response = responseOrError(client, order);
            if (!response.equals(order.receipt(workload.client().filter()))) {
              failures.put(order, response);
            }
          };
      long connections = DelayedNetwork.acceptedConnections();
      long threads = HarnessThreads.othersStarted();

      List<Order> longOrders = workload.longOrders();
      CompletableFuture<Void> longCallers = callers(longOrders.size(), longOrders, send);
      callers(workload.concurrency(), workload.shortOrders(), send).get(5, TimeUnit.MINUTES);
      deployment.finishLongOrders();
      longCallers.get(5, TimeUnit.MINUTES);

      return new Outcome(
          failures,
          deployment.duplicates(),
          DelayedNetwork.acceptedConnections() - connections,
          HarnessThreads.othersStarted() - threads);
    }
  }

  private static String responseOrError(Host.Client client, Order order) {
    try {
      return String.valueOf(client.send(order));
    } catch (Exception e) {
      return e + ", caused by " + e.getCause();
    }
  }

  private static CompletableFuture<Void> callers(
      int count, List<Order> orders, Consumer<Order> send) {
    Queue<Order> queue = new ConcurrentLinkedQueue<>(orders);
    Runnable caller =
        () -> {
          for (Order order = queue.poll(); order != null; order = queue.poll()) {
            send.accept(order);
          }
        };
    return CompletableFuture.allOf(
        Stream.generate(() -> CompletableFuture.runAsync(caller, HarnessThreads.CLIENTS))
            .limit(count)
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Returns a few failure reasons for an error message. */
  List<String> someFailures() {
    return failures.entrySet().stream()
        .sorted(Comparator.comparing(it -> it.getKey().kind()))
        .limit(3)
        .map(Object::toString)
        .toList();
  }
}
