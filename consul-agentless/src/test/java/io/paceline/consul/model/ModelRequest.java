package io.paceline.consul.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A raw HTTP request. The model works at this level to avoid sharing code with the client.
 *
 * @param target the escaped path and query, such as {@code /v1/health/service/web?stale}
 * @param token the ACL token secret, or an empty string if there is none
 */
public record ModelRequest(String method, String target, String token, String body) {
  /** Returns a GET request without a token. */
  public static ModelRequest get(String target) {
    return new ModelRequest("GET", target, "", "");
  }

  /** Returns a PUT request without a token. */
  public static ModelRequest put(String target, String body) {
    return new ModelRequest("PUT", target, "", body);
  }

  /** Returns a copy with the given token. */
  public ModelRequest withToken(String secret) {
    return new ModelRequest(method, target, secret, body);
  }

  /** Returns the first two segments after {@code /v1}, such as {@code health/service}. */
  String endpoint() {
    List<String> segments = segments();
    return String.join("/", segments.subList(0, Math.min(2, segments.size())));
  }

  /** Returns the rest of the path after the endpoint, such as the name of a service. */
  String argument() {
    List<String> segments = segments();
    return String.join("/", segments.subList(Math.min(2, segments.size()), segments.size()));
  }

  private List<String> segments() {
    int query = target.indexOf('?');
    String path = target.substring("/v1/".length(), query < 0 ? target.length() : query);
    return Arrays.stream(path.split("/")).map(ModelRequest::unescape).toList();
  }

  /** Returns the first value of a query parameter. A flag has an empty value. */
  Optional<String> parameter(String name) {
    int query = target.indexOf('?');
    if (query >= 0) {
      for (String pair : target.substring(query + 1).split("&")) {
        if (pair.equals(name) || pair.startsWith(name + "=")) {
          return Optional.of(unescape(pair.substring(Math.min(pair.length(), name.length() + 1))));
        }
      }
    }
    return Optional.empty();
  }

  boolean has(String name) {
    return parameter(name).isPresent();
  }

  private static String unescape(String text) {
    return URLDecoder.decode(text, UTF_8);
  }

  @Override
  public String toString() {
    return method + " " + target;
  }
}
