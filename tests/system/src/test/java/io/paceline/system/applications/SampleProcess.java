package io.paceline.system.applications;

import io.paceline.testing.ChildProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A running application or server, and its HTTP port. The port also identifies an instance. */
record SampleProcess(ChildProcess process, int port) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Makes the application call a service, and returns the port of the instance that responded. */
  int call(String service) throws IOException, InterruptedException {
    return Integer.parseInt(get("/call/" + service));
  }

  /** Returns the sorted ports of the instances that the application finds. */
  List<Integer> instances(String service) throws IOException, InterruptedException {
    return get("/instances/" + service).lines().map(Integer::valueOf).sorted().toList();
  }

  /** Waits until the application finds exactly these instances, each once. */
  void awaitInstances(String service, SampleProcess... expected) {
    List<Integer> ports = Stream.of(expected).map(SampleProcess::port).sorted().toList();
    await(service + " at " + ports, () -> instances(service).equals(ports));
  }

  /**
   * Waits for a condition that costs the process a request, so it is checked only twice a second.
   */
  void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what + " on port " + port)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(6))
        .ignoreExceptionsInstanceOf(IOException.class)
        .failFast("the process has ended; see target/apps/logs", () -> !process.isRunning())
        .until(condition);
  }

  void setStatus(String status) throws IOException, InterruptedException {
    send(
        request("/actuator/serviceregistry")
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString("{\"status\":\"" + status + "\"}")));
  }

  void stop() {
    process.terminate();
    process.awaitExit();
  }

  String get(String path) throws IOException, InterruptedException {
    return send(request(path));
  }

  String url() {
    return "http://127.0.0.1:" + port;
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(url() + path)).timeout(Duration.ofMinutes(1));
  }

  private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(response + ": " + response.body());
    }
    return response.body();
  }
}
