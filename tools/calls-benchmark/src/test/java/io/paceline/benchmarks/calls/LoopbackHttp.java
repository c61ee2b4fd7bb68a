package io.paceline.benchmarks.calls;

import io.paceline.testing.Http;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A client for an HTTP server on 127.0.0.1. Any status but 200 throws {@link IOException}. */
record LoopbackHttp(int port) {
  private static final Pattern PORT = Pattern.compile("\"Port\": ?(\\d+)");

  String get(String path) throws IOException {
    return Http.get(url(path));
  }

  void put(String path, String body) throws IOException {
    Http.put(url(path), body);
  }

  /** Returns the ports of the service's passing instances, as reported by the Consul health API. */
  Set<Integer> passing(String service) throws IOException {
    return PORT.matcher(get("/v1/health/service/" + service + "?passing"))
        .results()
        .map(match -> Integer.valueOf(match.group(1)))
        .collect(Collectors.toSet());
  }

  private String url(String path) {
    return "http://127.0.0.1:" + port + path;
  }
}
