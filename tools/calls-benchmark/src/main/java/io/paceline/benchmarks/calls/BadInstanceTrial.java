package io.paceline.benchmarks.calls;

import io.paceline.benchmarks.calls.CallLog.Call;
import java.time.Duration;
import java.util.List;

/** One of four instances passes its health checks, but is slow or rejects calls. */
final class BadInstanceTrial {
  static final int INSTANCES = 4;

  private static final Duration WINDOW = Duration.ofSeconds(30);

  /**
   * The calls of both parts.
   *
   * @param port that of the bad instance
   * @param slow at 20 calls a second, while it needs 200 ms and the others 2 ms
   * @param rejecting at 200 calls a second, while it answers at once with status 429
   */
  record Result(int port, List<Call> slow, List<Call> rejecting) {}

  private BadInstanceTrial() {}

  static Result run(OrdersDeployment deployment) throws Exception {
    return new Result(
        deployment.instances().get(0).port(),
        calls(deployment, "/slow", 20),
        calls(deployment, "/rejecting", 200));
  }

  /** The instance turns bad when the window begins, so the calls to learn that from count too. */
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
