package io.paceline.benchmarks.calls;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.apps.SpringCaller;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A Spring application calls four instances 1,000 times a second. One instance is frozen and
 * resumed. Then one is stopped, and later another one is killed.
 */
final class OutageTrial {
  static final Duration FREEZE = Duration.ofSeconds(10);

  /** A quarter of the calls may wait for their timeout without lowering the rate. */
  private static final CallerProcess.Load LOAD =
      new CallerProcess.Load(1_000, 400, Duration.ofSeconds(1));

  private static final int FULL_RATE_SECONDS_MAX = 20;

  /** From the start of the timeline to the stop. */
  private static final Duration LEAD = Duration.ofSeconds(2);

  /** The calls of the trial, and when each signal was sent to which instance. */
  record Timeline(List<Call> calls, Signal freeze, Signal stop, Signal kill, long endNanos) {
    /** The start of the part with the stop and the kill. */
    long startNanos() {
      return stop.sentNanos - LEAD.toNanos();
    }

    List<Call> between(long fromNanos, long toNanos) {
      return calls.stream()
          .filter(call -> call.beganNanos() >= fromNanos && call.beganNanos() < toNanos)
          .toList();
    }

    List<Call> whileFrozen() {
      return between(freeze.sentNanos, freeze.sentNanos + FREEZE.toNanos());
    }

    /** The failures at the stopped instance, and all others before the kill. */
    List<Call> lostByStop() {
      return failures().stream().filter(this::isDueToStop).toList();
    }

    List<Call> lostByKill() {
      return failures().stream().filter(call -> !isDueToStop(call)).toList();
    }

    /** Whether it began before the killed process had ended. */
    boolean wasInFlight(Call call) {
      return call.beganNanos() < kill.doneNanos;
    }

    private List<Call> failures() {
      return between(startNanos(), Long.MAX_VALUE).stream().filter(Call::failed).toList();
    }

    private boolean isDueToStop(Call call) {
      return call.endedAt(stop.port)
          || (!call.endedAt(kill.port) && call.beganNanos() < kill.sentNanos);
    }
  }

  /** A signal to the instance at this port, with the times before and after it. */
  record Signal(int port, long sentNanos, long doneNanos) {}

  private interface Action {
    void run() throws Exception;
  }

  private OutageTrial() {}

  /** The calls go on for {@code window} after the stop, and again after the kill. */
  static Timeline run(SpringSetup setup, Duration window) throws Exception {
    List<ServerProcess> instances = setup.startOrders(4);
    for (ServerProcess orders : instances) {
      setup.awaitRegistered(orders);
    }
    CallerProcess caller = setup.startCaller(SpringCaller.class, LOAD);
    caller.warmUp(instances.stream().map(ServerProcess::port).toList());
    awaitFullRate(caller.log());

    ServerProcess frozen = instances.get(0);
    Signal freeze = send(frozen, () -> frozen.process().signal("STOP"));
    sleepUntil(freeze.doneNanos + FREEZE.toNanos());
    frozen.process().signal("CONT");
    caller.awaitResponseFrom(frozen.port());
    Thread.sleep(LOAD.timeout().plus(LEAD).toMillis());

    ServerProcess stopped = instances.get(1);
    caller.awaitResponseFrom(stopped.port());
    Signal stop = send(stopped, stopped.process()::terminate);
    sleepUntil(stop.sentNanos + window.toNanos());

    ServerProcess killed = instances.get(2);
    caller.awaitResponseFrom(killed.port());
    Signal kill = send(killed, killed.process()::kill);
    sleepUntil(kill.sentNanos + window.toNanos());
    long end = System.nanoTime();
    return new Timeline(caller.finish(), freeze, stop, kill, end);
  }

  /** Cold JVMs fall behind at first. If the machine stays too slow, the counts of calls show it. */
  private static void awaitFullRate(CallLog log) throws InterruptedException {
    for (int second = 0; second < FULL_RATE_SECONDS_MAX; second++) {
      int size = log.size();
      Thread.sleep(1_000);
      List<Call> calls = log.after(size);
      if (calls.size() >= 0.9 * LOAD.rate() && calls.stream().noneMatch(Call::failed)) {
        return;
      }
    }
  }

  private static Signal send(ServerProcess orders, Action action) throws Exception {
    long sent = System.nanoTime();
    action.run();
    return new Signal(orders.port(), sent, System.nanoTime());
  }

  private static void sleepUntil(long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
  }
}
