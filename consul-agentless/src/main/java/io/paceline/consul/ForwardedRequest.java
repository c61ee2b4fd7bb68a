package io.paceline.consul;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A client's request to Consul's HTTP API, for {@link ConsulProxy}. Immutable. */
public final class ForwardedRequest {
  private static final List<String> HEADERS =
      List.of("Cache-Control", "X-Consul-Namespace", "X-Consul-Partition");

  private final String method;
  private final String path;
  private final String query;
  private final Map<String, String> headers;
  private final ConsulToken token;
  private final Bytes body;
  private final Duration wait;

  private ForwardedRequest(Builder builder) {
    method = builder.method;
    path = builder.path;
    query = builder.query.toString();
    headers = Map.copyOf(builder.headers);
    token = builder.token.isPresent() ? builder.token : ConsulToken.ANONYMOUS;
    body = builder.body;
    wait = builder.wait;
  }

  /**
   * A builder for an anonymous request without parameters and body.
   *
   * @param method in upper case
   * @param path not escaped, such as {@code /v1/kv/my key}
   * @throws IllegalArgumentException if the path is not below {@code /v1/} or has a dot segment
   */
  public static Builder builder(String method, String path) {
    return new Builder(requireNonNull(method, "method"), escapePath(path));
  }

  private static String escapePath(String path) {
    List<String> segments = List.of(path.split("/", -1));
    // A proxy in front of the server would resolve dots, and reach an API that is not forwarded.
    if (!path.startsWith("/v1/") || segments.contains(".") || segments.contains("..")) {
      throw new IllegalArgumentException(
          "the path must begin with /v1/ and have no . or .. segment");
    }
    return segments.stream().map(ConsulRequest::escape).collect(Collectors.joining("/"));
  }

  boolean isBlocking() {
    return wait.compareTo(Duration.ZERO) > 0;
  }

  /** Whether it is safe to send again although a server may have executed it. */
  boolean isRepeatable() {
    return method.equals("GET") || path.startsWith("/v1/session/renew/");
  }

  WireRequest toWire(ConsulConfig.Timeouts timeouts) {
    Duration deadline = isBlocking() ? timeouts.blocking(wait) : timeouts.request();
    return new WireRequest(
        method,
        path + query,
        headers,
        Optional.of(token),
        body,
        deadline,
        ConnectionPools.Pool.FORWARDED);
  }

  /** Collects the parts of a request. Not thread-safe. */
  public static final class Builder {
    private final String method;
    private final String path;
    private final StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    private final Map<String, String> headers = new HashMap<>();
    private ConsulToken token = ConsulToken.NONE;
    private Bytes body = Bytes.EMPTY;
    private Duration wait = Duration.ZERO;

    private Builder(String method, String path) {
      this.method = method;
      this.path = path;
    }

    /** Adds a query parameter, not escaped. {@code token} is dropped, because URLs are logged. */
    public Builder parameter(String name, String value) {
      if (!name.equals("token")) {
        query.add(ConsulRequest.escape(name) + "=" + ConsulRequest.escape(value));
      }
      return this;
    }

    /**
     * Takes those of the client's headers that affect the result: caching, namespace, partition.
     */
    public Builder headers(Function<String, Optional<String>> header) {
      HEADERS.forEach(name -> header.apply(name).ifPresent(value -> headers.put(name, value)));
      return this;
    }

    /**
     * The ACL token. Without one the request is anonymous: {@link ConsulConfig#token()} is never
     * used.
     */
    public Builder token(ConsulToken value) {
      token = requireNonNull(value, "token");
      return this;
    }

    /** The body, which is sent unchanged. */
    public Builder body(Bytes value) {
      body = requireNonNull(value, "body");
      return this;
    }

    /**
     * For a blocking query: how long its parameters let the server hold it. Extends the timeout.
     */
    public Builder blockingFor(Duration value) {
      wait = requireNonNull(value, "blockingFor");
      return this;
    }

    /** The request. */
    public ForwardedRequest build() {
      return new ForwardedRequest(this);
    }
  }
}
