package io.paceline.benchmarks.calls;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An HTTP server on 127.0.0.1. Any status but 200 is an {@link IOException}. */
record LoopbackHttp(int port) {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Pattern PORT = Pattern.compile("\"Port\": ?(\\d+)");

  String get(String path) throws IOException, InterruptedException {
    return send(path, HttpRequest.newBuilder());
  }

  void put(String path, String body) throws IOException, InterruptedException {
    send(path, HttpRequest.newBuilder().PUT(BodyPublishers.ofString(body)));
  }

  /** The ports of the passing instances, from Consul's API. */
  Set<Integer> passing(String service) throws IOException, InterruptedException {
    return PORT.matcher(get("/v1/health/service/" + service + "?passing"))
        .results()
        .map(match -> Integer.valueOf(match.group(1)))
        .collect(Collectors.toSet());
  }

  private String send(String path, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    request.uri(URI.create("http://127.0.0.1:" + port + path)).timeout(Duration.ofSeconds(30));
    HttpResponse<String> response = CLIENT.send(request.build(), BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(path + ": " + response.statusCode() + " " + response.body());
    }
    return response.body();
  }
}
