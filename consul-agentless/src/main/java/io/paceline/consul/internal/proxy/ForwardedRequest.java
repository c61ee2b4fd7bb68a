package io.paceline.consul.internal.proxy;

import static io.paceline.consul.internal.client.ConsulRequest.escape;

import io.paceline.catalog.Bytes;
import io.paceline.consul.internal.client.ConsulRequest;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.LoadedConfig;
import io.paceline.consul.internal.client.WireRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A client's request to Consul's HTTP API, for {@link ConsulProxy}.
 *
 * @param target the escaped path and query
 * @param token the client's token. If there is none, the request is anonymous; {@link
 *     LoadedConfig#token()} is never used
 * @param blockingFor how long the server may hold the request, or zero if it does not block
 */
public record ForwardedRequest(
    String method,
    String target,
    Map<String, String> headers,
    ConsulToken token,
    Bytes body,
    Duration blockingFor) {
  /** The request headers to forward, because they affect the result. */
  private static final List<String> HEADERS =
      List.of("Cache-Control", "X-Consul-Namespace", "X-Consul-Partition");

  /**
   * Creates a request without a body, from an unescaped path and query. The {@code token} parameter
   * is dropped, because URLs are logged.
   *
   * @throws IllegalArgumentException if the path is not below {@code /v1/} or has a dot segment
   */
  public static ForwardedRequest of(
      String method,
      String path,
      Map<String, List<String>> query,
      Function<String, Optional<String>> header,
      ConsulToken token,
      Duration blockingFor) {
    StringJoiner parameters = new StringJoiner("&", "?", "").setEmptyValue("");
    query.forEach(
        (name, values) -> {
          if (!name.equals("token")) {
            values.forEach(value -> parameters.add(escape(name) + "=" + escape(value)));
          }
        });
    Map<String, String> headers = new HashMap<>();
    HEADERS.forEach(name -> header.apply(name).ifPresent(value -> headers.put(name, value)));
    return new ForwardedRequest(
        method, escapePath(path) + parameters, headers, token, Bytes.EMPTY, blockingFor);
  }

  private static String escapePath(String path) {
    List<String> segments = List.of(path.split("/", -1));
    // Reject dot segments. A proxy in front of the server could normalize them, giving the client
    // access to APIs that we don't forward.
    if (!path.startsWith("/v1/") || segments.contains(".") || segments.contains("..")) {
      throw new IllegalArgumentException(
          "the path must begin with /v1/ and have no . or .. segment");
    }
    return segments.stream().map(ConsulRequest::escape).collect(Collectors.joining("/"));
  }

  /** Returns a copy with the given body, which is sent unchanged. */
  public ForwardedRequest withBody(Bytes value) {
    return new ForwardedRequest(method, target, headers, token, value, blockingFor);
  }

  boolean isBlocking() {
    return blockingFor.compareTo(Duration.ZERO) > 0;
  }

  /** Returns whether the request is safe to retry, even if a server has already executed it. */
  boolean isRetryable() {
    return method.equals("GET") || target.startsWith("/v1/session/renew/");
  }

  WireRequest toWire(LoadedConfig config) {
    return new WireRequest(
        method,
        target,
        headers,
        Optional.of(token.isPresent() ? token : ConsulToken.ANONYMOUS),
        body,
        isBlocking()
            ? ConsulRequest.blockingDeadline(config.requestTimeout(), blockingFor)
            : config.requestTimeout(),
        WireRequest.Pool.FORWARDED,
        WireRequest.Reuse.IDLE);
  }

  /** Returns the method and the target. The body is omitted, because it may hold secrets. */
  @Override
  public String toString() {
    return method + " " + target;
  }
}
