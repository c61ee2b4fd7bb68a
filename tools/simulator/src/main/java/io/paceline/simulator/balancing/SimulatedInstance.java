package io.paceline.simulator.balancing;

import io.paceline.simulator.balancing.InstanceFault.Kind;
import java.util.PriorityQueue;

/** An instance with a fixed number of workers that share a single queue. */
final class SimulatedInstance {
  /** The status of a call that could not connect. Every balancer may retry it. */
  static final int REFUSED = -1;

  /** The status of a call that timed out, or whose connection broke. */
  static final int NO_RESPONSE = 0;

  private static final double ROUND_TRIP = 0.000_5;

  /** The decay constant of a cold instance's slowdown, in requests. */
  private static final double WARM_UP_CALLS = 50;

  /**
   * A simulated request. Every balancer is given the same requests.
   *
   * @param start the start time in seconds
   * @param work the processing time at a healthy instance, in seconds
   * @param status the status that a healthy instance returns
   * @param luck a value from 0 to 1 that determines whether an intermittently failing instance
   *     fails this request
   */
  record Request(int caller, double start, double work, int status, double luck) {}

  /** The status that the caller receives, and its arrival time. */
  record Reply(int status, double time) {}

  private final Situation situation;
  private final InstanceFault fault;

  /** When each busy worker will be free. */
  private final PriorityQueue<Double> busyUntil = new PriorityQueue<>();

  private int coldCalls;

  SimulatedInstance(Situation situation, InstanceFault fault) {
    this.situation = situation;
    this.fault = fault;
  }

  /** Handles a request. Requests must be submitted in time order. */
  Reply call(Request request, double now) {
    Kind active = fault.isActive(now) ? fault.kind() : Kind.NONE;
    double deadline = request.start() + situation.timeout();
    Reply reply =
        switch (active) {
          case LOST -> new Reply(REFUSED, now);
          case REJECTING -> new Reply((int) fault.severity(), now);
          case HUNG -> serve(request, fault.until(), deadline, active);
          default -> interrupted(serve(request, now, deadline, active), now);
        };
    double arrival = reply.time() + ROUND_TRIP;
    return arrival < deadline
        ? new Reply(reply.status(), arrival)
        : new Reply(NO_RESPONSE, deadline);
  }

  private Reply serve(Request request, double now, double deadline, Kind active) {
    boolean areAllBusy = busyUntil.size() == situation.workers();
    double start = areAllBusy ? Math.max(now, busyUntil.element()) : now;
    if (start - now > situation.maxWait()) {
      return new Reply(503, now);
    }
    if (start >= deadline) {
      // Skip the request because the caller has already timed out.
      return new Reply(NO_RESPONSE, deadline);
    }
    double end = start + request.work() * slowness(active);
    if (areAllBusy) {
      busyUntil.remove();
    }
    busyUntil.add(end);
    boolean fails = active == Kind.FAILING && request.luck() < fault.severity();
    return new Reply(fails ? 500 : request.status(), end);
  }

  private double slowness(Kind active) {
    return switch (active) {
      case SLOW -> fault.severity();
      case COLD -> 1 + (fault.severity() - 1) * StrictMath.exp(-coldCalls++ / WARM_UP_CALLS);
      default -> 1;
    };
  }

  /** Adjusts the reply if the instance dies or hangs while the call is in flight. */
  private Reply interrupted(Reply reply, double now) {
    if (now >= fault.from() || reply.time() <= fault.from()) {
      return reply;
    }
    return switch (fault.kind()) {
      case LOST -> new Reply(NO_RESPONSE, fault.from());
      case HUNG -> new Reply(reply.status(), reply.time() + fault.until() - fault.from());
      default -> reply;
    };
  }
}
