package io.paceline.benchmarks.calls;

import io.paceline.benchmarks.calls.CallLog.Call;
import java.time.Duration;
import java.util.List;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Predicate;

/**
 * Makes one instance respond slowly and then reject requests. The instance passes its health checks
 * throughout.
 *
 * @param duration how long each of the two phases lasts
 */
record DegradedTrial(OrdersDeployment deployment, Duration duration) {
  /**
   * Requests per second during the slow-response phase. The low rate gives a balancer few samples
   * for detecting the slow instance.
   */
  private static final int SLOW_RATE = 20;

  void run(int rejectingRate, ObjDoubleConsumer<String> samples) throws Exception {
    int port = deployment.instances().get(0).port();
    samples.accept("slow", percent(calls("/slow", SLOW_RATE), call -> call.wasSentTo(port)));
    samples.accept("rejecting", percent(calls("/rejecting", rejectingRate), Call::failed));
  }

  private static double percent(List<Call> calls, Predicate<Call> counts) {
    return 100.0 * calls.stream().filter(counts).count() / calls.size();
  }

  /**
   * Degrades the instance and returns all requests sent from that moment on, without giving the
   * balancer time to adapt first.
   */
  private List<Call> calls(String path, int rate) throws Exception {
    CallerProcess caller =
        deployment.startCaller(path, new CallerProcess.Load(rate, 50, Duration.ofSeconds(2)));
    long began = System.nanoTime();
    deployment.setDegraded(true);
    Thread.sleep(duration.toMillis());
    List<Call> calls = caller.finish();
    deployment.setDegraded(false);
    caller.process().terminate();
    caller.process().awaitExit();
    return calls.stream().filter(call -> call.beganNanos() >= began).toList();
  }
}
