package io.paceline.benchmarks.faults;

import io.paceline.testing.RealProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A client for one member's HTTP API. Sends requests by running {@code curl} on the member's host.
 */
record AgentHttp(Network network, int member) {
  void put(String path, String body) throws IOException {
    network.host(member).check(curl(path, "-X", "PUT", "-d", body));
  }

  /** Follows the catalog's change stream until the service has a passing instance. */
  void awaitPassing(String service) throws IOException {
    String path = "/v1/paceline/changes?topic=services&service=" + service;
    Process changes =
        network.host(member).start(new ProcessBuilder(curl(path, "-N")).redirectErrorStream(true));
    try (BufferedReader lines = changes.inputReader()) {
      if (lines.lines().noneMatch(line -> line.contains("\"Status\":\"passing\""))) {
        throw new IOException(service + " is not passing at " + AgentCluster.name(member));
      }
    } finally {
      changes.destroyForcibly();
    }
  }

  private static String[] curl(String path, String... options) {
    List<String> command = new ArrayList<>(List.of(RealProgram.CURL.path().toString()));
    command.addAll(List.of("-sS", "--fail-with-body", "--max-time", "30"));
    command.addAll(List.of(options));
    command.add("http://127.0.0.1:8500" + path);
    return command.toArray(String[]::new);
  }
}
