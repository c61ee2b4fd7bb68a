package io.paceline.benchmarks.calls;

import io.paceline.benchmarks.calls.CallLog.Call;
import java.time.Duration;
import java.util.List;

/** One of four instances passes its health checks, but is slow or rejects calls. */
final class BadInstanceTrial {
  static final int INSTANCES = 4;

  private static final Duration WINDOW = Duration.ofSeconds(30);

  /**
   * The requests from both phases of the trial.
   *
   * @param port the bad instance's port
   * @param slow 20 requests per second, while it takes 200 ms and the others take 2 ms
   * @param rejecting 200 requests per second, while it immediately returns 429
   */
  record Result(int port, List<Call> slow, List<Call> rejecting) {}

  private BadInstanceTrial() {}

  static Result run(OrdersDeployment deployment) throws Exception {
    return new Result(
        deployment.instances().get(0).port(),
        calls(deployment, "/slow", 20),
        calls(deployment, "/rejecting", 200));
  }

  /**
   * Degrades the instance and records requests, including those sent before the balancer adapts.
   */
  private static List<Call> calls(OrdersDeployment deployment, String path, int rate)
      throws Exception {
    CallerProcess caller =
        deployment.startCaller(path, new CallerProcess.Load(rate, 50, Duration.ofSeconds(2)));
    long began = System.nanoTime();
    deployment.turnBad(true);
    Thread.sleep(WINDOW.toMillis());
    List<Call> calls = caller.finish();
    deployment.turnBad(false);
    caller.process().terminate();
    caller.process().awaitExit();
    return calls.stream().filter(call -> call.beganNanos() >= began).toList();
  }
}
