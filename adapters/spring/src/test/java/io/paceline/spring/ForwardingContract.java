package io.paceline.spring;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * The adapter contract for gateways. Every request is sent to the gateway with a header that
 * selects the route.
 */
abstract class ForwardingContract extends SpringContract {
  static final String ROUTE_HEADER = "X-Route";

  /** The exceptions that the gateway has thrown, keyed by route ID. */
  static final Map<String, Throwable> failures = new ConcurrentHashMap<>();

  private static final HttpClient USER =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  abstract int port();

  final Future<String> send(Request request, String route) {
    HttpRequest.Builder post =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + request.path()))
            .header(ROUTE_HEADER, route);
    if (isPost()) {
      post.POST(BodyPublishers.ofString(BODY));
    }
    headers(request).forEach(post::header);
    return inBackground(
        () -> {
          HttpResponse<String> response = USER.send(post.build(), BodyHandlers.ofString());
          if (response.statusCode() != 200) {
            throw new IllegalStateException(
                "status " + response.statusCode() + ": " + response.body(), failures.remove(route));
          }
          return response.body();
        });
  }
}
