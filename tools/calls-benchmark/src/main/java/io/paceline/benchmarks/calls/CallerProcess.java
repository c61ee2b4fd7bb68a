package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.ProcessGroup.java;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.testing.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** A running caller, and its calls. */
record CallerProcess(ChildProcess process, CallLog log) {
  /**
   * How much a caller calls, with each of its clients.
   *
   * @param rate calls per second
   * @param threads the limit of concurrent calls
   * @param timeout of one call, in whole seconds
   */
  record Load(int rate, int threads, Duration timeout) {
    /** Returns the options of the JVM by which {@code CallLoad} learns of this load. */
    List<String> properties() {
      return List.of(
          "-Dload.rate=" + rate,
          "-Dload.threads=" + threads,
          "-Dload.timeout=" + timeout.toSeconds());
    }
  }

  /** The caller's rate rises for 5 s. */
  private static final Duration WARM_UP = Duration.ofSeconds(6);

  /** Starts a caller with these arguments of the JVM. */
  static CallerProcess start(ProcessGroup group, Load load, List<String> arguments)
      throws IOException {
    CallLog log = new CallLog();
    List<String> command = java(load.properties(), arguments);
    return new CallerProcess(group.start("caller", command, log), log);
  }

  /** Waits until the rate has risen, and each of these instances responds. */
  void warmUp(List<Integer> ports) throws Exception {
    process.await("the first call", () -> log.size() > 0);
    Thread.sleep(WARM_UP.toMillis());
    for (int port : ports) {
      awaitResponseFrom(port);
    }
  }

  /**
   * Waits until the caller keeps its rate without a failure. Cold JVMs on a busy machine do not.
   */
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

  /** Waits for such a call that begins from now on. */
  void awaitCall(String what, Predicate<Call> wanted) throws Exception {
    int size = log.size();
    long now = System.nanoTime();
    process.await(
        what, () -> log.after(size).stream().anyMatch(c -> c.beganNanos() > now && wanted.test(c)));
  }

  /** Ends the load, waits for the calls under way, and returns all calls. */
  List<Call> finish() throws Exception {
    process.closeInput();
    process.await("the end of the calls", log::isComplete);
    return log.after(0);
  }
}
