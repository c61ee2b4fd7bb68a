package io.paceline.testing;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** Sends HTTP/1.1 requests for tests and benchmarks. Thread-safe. */
public final class Http {
  /** The shared client, for asynchronous requests and other special cases. */
  public static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private Http() {}

  /** Sends a GET request and returns the response body. Throws if the status is not 200. */
  public static String get(String url) throws IOException {
    return ok(send("GET", url, ""));
  }

  /** Sends a PUT request and returns the response body. Throws if the status is not 200. */
  public static String put(String url, String body) throws IOException {
    return ok(send("PUT", url, body));
  }

  /**
   * Sends a request and returns the response regardless of its status.
   *
   * @param headers alternating names and values
   */
  public static HttpResponse<String> send(String method, String url, String body, String... headers)
      throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT);
    request.method(
        method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return CLIENT.send(request.build(), BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Returns the body of a response, or throws if its status is not 200. */
  public static String ok(HttpResponse<String> response) throws IOException {
    if (response.statusCode() != 200) {
      throw new IOException(response + ": " + response.body());
    }
    return response.body();
  }
}
