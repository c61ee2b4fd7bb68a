package io.paceline.system.applications;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Http;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A running application or server and its HTTP port. Tests also use the port to tell instances
 * apart.
 */
record SampleProcess(ChildProcess process, int port) {
  /** Asks the application to call a service and returns the port of the instance that responded. */
  int call(String service) throws IOException {
    return Integer.parseInt(get("/call/" + service));
  }

  /** Returns the sorted ports of the service instances the application has discovered. */
  List<Integer> instances(String service) throws IOException {
    return get("/instances/" + service).lines().map(Integer::valueOf).sorted().toList();
  }

  /** Waits until the application discovers exactly the given instances, with no duplicates. */
  void awaitInstances(String service, SampleProcess... expected) {
    List<Integer> ports = Stream.of(expected).map(SampleProcess::port).sorted().toList();
    await(service + " at " + ports, () -> instances(service).equals(ports));
  }

  /**
   * Waits for a condition. Polls only twice a second because each check sends a request to the
   * process.
   */
  void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what + " on port " + port)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(6))
        .ignoreExceptionsInstanceOf(IOException.class)
        .failFast("the process has ended; see " + SampleLauncher.LOGS, () -> !process.isRunning())
        .until(condition);
  }

  void setStatus(String status) throws IOException {
    String body = "{\"status\":\"" + status + "\"}";
    Http.ok(
        Http.send(
            "POST", url() + "/actuator/serviceregistry", body, "Content-Type", "application/json"));
  }

  void stop() {
    process.terminate();
    process.awaitExit();
  }

  String get(String path) throws IOException {
    return Http.get(url() + path);
  }

  String url() {
    return "http://127.0.0.1:" + port;
  }
}
