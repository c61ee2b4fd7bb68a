package io.paceline.testing.differential;

import static io.paceline.testing.differential.ClientSettings.TIMEOUT;
import static io.paceline.testing.differential.ClientSettings.UNLIMITED;

import io.paceline.testing.differential.Order.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Describes the service instances, client settings and requests for a test run. Each workload
 * injects only one kind of fault, so that the set of expected failures does not depend on timing.
 *
 * @param roundTripMillis the round-trip time, which must be a multiple of 10
 * @param concurrency the number of short requests in flight, not counting the long requests
 */
public record Workload(
    long seed,
    int roundTripMillis,
    int instances,
    int concurrency,
    int requests,
    int longRequests,
    int drains,
    Fault fault,
    ClientSettings client) {

  /** The injected fault. A faulty instance stays in the catalog. */
  public enum Fault {
    NONE,
    REFUSING_INSTANCE,
    UNREACHABLE_INSTANCE,
    /** One instance responds to every GET with 503. The client's built-in retries are enabled. */
    REJECTING_INSTANCE,
    REJECTED_REQUESTS,
    DROPPED_REQUESTS,
    OVERDUE_REQUEST;

    boolean isInstanceDown() {
      return this == REFUSING_INSTANCE || this == UNREACHABLE_INSTANCE;
    }
  }

  /** Many requests on a fast network, with a filter, drains and lost responses. */
  static final Workload NEAR =
      new Workload(
          0,
          0,
          8,
          4,
          160,
          1,
          2,
          Fault.DROPPED_REQUESTS,
          new ClientSettings(false, UNLIMITED, TIMEOUT, TIMEOUT, false, true, false));

  /**
   * High-latency instances with TLS, a small connection pool and client retries enabled. One
   * instance is down.
   */
  static final Workload FAR =
      new Workload(
          0,
          280,
          3,
          12,
          18,
          0,
          0,
          Fault.REFUSING_INSTANCE,
          new ClientSettings(true, 4, TIMEOUT, TIMEOUT, true, false, true));

  /**
   * Returns a workload with healthy instances on loopback and a basic client, for a caller that
   * makes its own requests.
   */
  public static Workload healthy(int instances) {
    return new Workload(
        0,
        0,
        instances,
        0,
        0,
        0,
        0,
        Fault.NONE,
        new ClientSettings(false, UNLIMITED, TIMEOUT, TIMEOUT, false, false, false));
  }

  /** Generates a workload that lasts a few seconds. Consecutive seeds cycle through all faults. */
  static Workload random(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Fault fault = Fault.values()[Math.floorMod(seed, Fault.values().length)];
    // These faults need a short timeout. Avoid queuing in that case, so that other requests don't
    // time out too.
    boolean expires = fault == Fault.UNREACHABLE_INSTANCE || fault == Fault.OVERDUE_REQUEST;
    int roundTrip = oneOf(random, 0, 0, 10, 50, 150, 280, 400);
    int instances = oneOf(random, 2, 3, 6, 12, 50);
    int concurrency = expires ? oneOf(random, 4, 16) : oneOf(random, 1, 4, 16, 64, 200);
    int requests = Math.max(8, Math.min(400, concurrency * 1_600 / (roundTrip + 10)));
    if (fault.isInstanceDown()) {
      // Use enough requests that round robin hits the instance several times, wherever it starts.
      concurrency = Math.max(concurrency, instances);
      requests = 4 * concurrency;
    }
    ClientSettings client =
        new ClientSettings(
            random.nextBoolean(),
            expires || (concurrency <= 16 && random.nextBoolean())
                ? UNLIMITED
                : 2 + concurrency / 8,
            Duration.ofSeconds(fault == Fault.UNREACHABLE_INSTANCE ? 5 : oneOf(random, 30, 60)),
            Duration.ofSeconds(fault == Fault.OVERDUE_REQUEST ? 10 : oneOf(random, 60, 90)),
            // Disable retries when requests are dropped, because OkHttp would resend a dropped
            // POST.
            fault == Fault.REJECTING_INSTANCE
                || (fault != Fault.DROPPED_REQUESTS && random.nextBoolean()),
            random.nextBoolean(),
            random.nextBoolean());
    int drains = Math.min(random.nextInt(3), instances - 2);
    return new Workload(
        seed,
        roundTrip,
        instances,
        concurrency,
        requests,
        random.nextInt(3),
        drains,
        fault,
        client);
  }

  private static int oneOf(SplittableRandom random, int... values) {
    return values[random.nextInt(values.length)];
  }

  /** Returns the short requests, which are sent by a pool of {@link #concurrency} threads. */
  List<Order> shortOrders() {
    SplittableRandom random = new SplittableRandom(seed);
    List<Order> orders = new ArrayList<>();
    for (int id = 0; id < requests; id++) {
      boolean isGet = random.nextInt(3) == 0;
      Kind faulty =
          switch (fault) {
            case REJECTED_REQUESTS -> Kind.REJECTED_ONCE;
            case DROPPED_REQUESTS -> isGet ? Kind.SHORT : Kind.DROPPED;
            default -> Kind.SHORT;
          };
      String body = isGet || random.nextBoolean() ? "" : "order-" + id;
      orders.add(order(id, id % 16 == 5 ? faulty : Kind.SHORT, isGet ? "GET" : "POST", body));
    }
    for (int drain = 0; drain < drains; drain++) {
      int id = random.nextInt(requests);
      orders.set(id, order(id, Kind.DRAINING, "POST", ""));
    }
    return orders;
  }

  /** Returns the long-running requests, each of which is sent on its own thread. */
  List<Order> longOrders() {
    List<Order> orders = new ArrayList<>();
    for (int i = 0; i < longRequests; i++) {
      orders.add(order(requests + i, Kind.LONG, "POST", "report"));
    }
    if (fault == Fault.OVERDUE_REQUEST) {
      orders.add(order(requests + longRequests, Kind.OVERDUE, "POST", "report"));
    }
    return orders;
  }

  /**
   * Creates a request, turning it into a retryable GET if an instance is down and client retries
   * are enabled. Retries disturb the round-robin order, so an unpredictable number of POSTs would
   * otherwise hit that instance and fail.
   */
  private Order order(int id, Kind kind, String method, String body) {
    return fault.isInstanceDown() && client.retries()
        ? new Order(id, kind, "GET", "")
        : new Order(id, kind, method, body);
  }
}
