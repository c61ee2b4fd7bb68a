package io.paceline.system.applications;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Makes an application call a service about four times a second and records each result. */
final class SteadyCalls implements AutoCloseable {
  private final SampleProcess caller;
  private final Queue<Integer> ports = new ConcurrentLinkedQueue<>();
  private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  SteadyCalls(SampleProcess caller, String service) {
    this.caller = caller;
    thread.scheduleWithFixedDelay(() -> call(service), 0, 250, TimeUnit.MILLISECONDS);
  }

  private void call(String service) {
    try {
      ports.add(caller.call(service));
    } catch (IOException | RuntimeException e) {
      failures.add(e);
    }
  }

  /**
   * Waits for the given number of additional successful calls and returns the ports of the
   * instances that served them.
   */
  List<Integer> next(int calls) {
    int before = succeeded();
    caller.process().await(calls + " calls", () -> succeeded() >= before + calls);
    return List.copyOf(ports).subList(before, before + calls);
  }

  int succeeded() {
    return ports.size();
  }

  List<Exception> failures() {
    return List.copyOf(failures);
  }

  /** Stops making calls and waits for any in-flight call to finish. */
  @Override
  public void close() {
    thread.shutdown();
    caller.process().await("the last call", thread::isTerminated);
  }
}
