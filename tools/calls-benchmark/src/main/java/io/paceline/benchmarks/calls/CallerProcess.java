package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.ProcessGroup.java;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.testing.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** A running load generator and its request log. */
record CallerProcess(ChildProcess process, CallLog log) {
  /**
   * The load that a caller generates with each of its clients.
   *
   * @param rate requests per second
   * @param threads the maximum number of concurrent requests
   * @param timeout the request timeout, in whole seconds
   */
  record Load(int rate, int threads, Duration timeout) {
    /** Returns the JVM options that pass these settings to {@code CallLoad}. */
    List<String> properties() {
      return List.of(
          "-Dload.rate=" + rate,
          "-Dload.threads=" + threads,
          "-Dload.timeout=" + timeout.toSeconds());
    }
  }

  /** The warm-up time, which must exceed the caller's 5 s ramp-up. */
  private static final Duration WARM_UP = Duration.ofSeconds(6);

  /** Starts a caller with the given JVM arguments. */
  static CallerProcess start(ProcessGroup group, Load load, List<String> arguments)
      throws IOException {
    CallLog log = new CallLog();
    List<String> command = java(load.properties(), arguments);
    return new CallerProcess(group.start("caller", command, log), log);
  }

  /** Waits until ramp-up is complete and each of the instances has responded. */
  void warmUp(List<Integer> ports) throws Exception {
    process.await("the first call", () -> log.size() > 0);
    Thread.sleep(WARM_UP.toMillis());
    for (int port : ports) {
      awaitResponseFrom(port);
    }
  }

  /** Waits until the caller sustains its rate without errors, which takes a while on cold JVMs. */
  void awaitSteady(Load load) {
    process.await(
        "a steady rate",
        () -> {
          int size = log.size();
          long from = System.nanoTime();
          Thread.sleep(WARM_UP.toMillis());
          List<Call> calls = log.after(size);
          long ended = calls.stream().filter(call -> call.beganNanos() > from).count();
          return ended > 0.97 * load.rate * WARM_UP.toSeconds()
              && calls.stream().noneMatch(Call::failed);
        });
  }

  void awaitResponseFrom(int port) throws Exception {
    awaitCall("a response from " + port, call -> !call.failed() && call.endedAt(port));
  }

  /** Waits for a matching request that starts after this method is called. */
  void awaitCall(String what, Predicate<Call> wanted) throws Exception {
    int size = log.size();
    long now = System.nanoTime();
    process.await(
        what, () -> log.after(size).stream().anyMatch(c -> c.beganNanos() > now && wanted.test(c)));
  }

  /** Stops the load, waits for in-flight requests, and returns all requests. */
  List<Call> finish() throws Exception {
    process.closeInput();
    process.await("the end of the calls", log::isComplete);
    return log.after(0);
  }
}
