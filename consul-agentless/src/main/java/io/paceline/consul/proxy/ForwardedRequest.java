package io.paceline.consul.proxy;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.WireRequest;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulToken;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A client's request to Consul's HTTP API, for {@link ConsulProxy}. Immutable. */
@AutoValue
public abstract class ForwardedRequest {
  private static final List<String> HEADERS =
      List.of("Cache-Control", "X-Consul-Namespace", "X-Consul-Partition");

  ForwardedRequest() {}

  /**
   * Returns a builder for an anonymous request without parameters and body.
   *
   * @param method in upper case
   * @param path not escaped, such as {@code /v1/kv/my key}
   * @throws IllegalArgumentException if the path is not below {@code /v1/} or has a dot segment
   */
  public static Builder builder(String method, String path) {
    return new AutoValue_ForwardedRequest.Builder()
        .method(method)
        .path(escapePath(path))
        .query("")
        .headers(Map.of())
        .token(ConsulToken.NONE)
        .body(Bytes.EMPTY)
        .blockingFor(Duration.ZERO);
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

  abstract String method();

  /** Returns the escaped path. */
  abstract String path();

  /** Returns the escaped query including its question mark, or an empty string. */
  abstract String query();

  abstract Map<String, String> headers();

  abstract ConsulToken token();

  abstract Bytes body();

  abstract Duration blockingFor();

  boolean isBlocking() {
    return blockingFor().compareTo(Duration.ZERO) > 0;
  }

  /** Returns whether the request is safe to retry, even if a server has already executed it. */
  boolean isRetryable() {
    return method().equals("GET") || path().startsWith("/v1/session/renew/");
  }

  WireRequest toWire(ClientConfig config) {
    return new WireRequest(
        method(),
        path() + query(),
        headers(),
        Optional.of(token().isPresent() ? token() : ConsulToken.ANONYMOUS),
        body(),
        isBlocking()
            ? ConsulRequest.blockingDeadline(config.requestTimeout(), blockingFor())
            : config.requestTimeout(),
        WireRequest.Pool.FORWARDED,
        WireRequest.Reuse.IDLE);
  }

  /** Returns the method and the target. The body is omitted, because it may hold secrets. */
  @Override
  public final String toString() {
    return method() + " " + path() + query();
  }

  /** A builder for {@link ForwardedRequest}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    abstract Builder method(String value);

    abstract Builder path(String value);

    abstract String query();

    abstract Builder query(String value);

    abstract Builder headers(Map<String, String> value);

    /**
     * Adds a query parameter, given unescaped. {@code token} is dropped, because URLs are logged.
     */
    public Builder parameter(String name, String value) {
      String parameter = ConsulRequest.escape(name) + "=" + ConsulRequest.escape(value);
      return name.equals("token")
          ? this
          : query(query() + (query().isEmpty() ? "?" : "&") + parameter);
    }

    /** Copies the client's headers that affect the result: caching, namespace and partition. */
    public Builder headers(Function<String, Optional<String>> header) {
      Map<String, String> taken = new HashMap<>();
      HEADERS.forEach(name -> header.apply(name).ifPresent(value -> taken.put(name, value)));
      return headers(Map.copyOf(taken));
    }

    /**
     * Sets the ACL token. Without one the request is anonymous: {@link ClientConfig#token()} is
     * never used.
     */
    public abstract Builder token(ConsulToken value);

    /** Sets the body, which is sent unchanged. */
    public abstract Builder body(Bytes value);

    /**
     * Sets how long the server may hold this request, if it is a blocking query. This extends the
     * timeout.
     */
    public abstract Builder blockingFor(Duration value);

    /** Builds the request. */
    public abstract ForwardedRequest build();
  }
}
