package io.paceline.http.internal.routing;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;
import io.paceline.consul.internal.json.ConsulJson;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An HTTP response with either a buffered or a streaming body. */
@AutoValue
public abstract class HttpReply {
  private static final String CONTENT_TYPE = "Content-Type";

  HttpReply() {}

  /** Creates a response. If a stream is given, it is sent instead of the body. */
  public static HttpReply of(
      int status, Map<String, String> headers, Bytes body, Optional<HttpStream> stream) {
    return new AutoValue_HttpReply(
        status, Collections.unmodifiableMap(new LinkedHashMap<>(headers)), body, stream);
  }

  /** Creates a non-streaming response. */
  public static HttpReply of(int status, Map<String, String> headers, Bytes body) {
    return of(status, headers, body, Optional.empty());
  }

  /** The HTTP status code. */
  public abstract int status();

  /** All headers except the connection headers and the content length. */
  public abstract Map<String, String> headers();

  /** The content of a non-streaming response. */
  public abstract Bytes body();

  /** The content of a streaming response. */
  public abstract Optional<HttpStream> stream();

  /** Creates an uncacheable response that streams until the client disconnects. */
  public static HttpReply streaming(String contentType, HttpStream stream) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(CONTENT_TYPE, contentType);
    headers.put("Cache-Control", "no-store");
    return of(200, headers, Bytes.EMPTY, Optional.of(stream));
  }

  /** Creates a plain-text response. */
  public static HttpReply text(int status, String message) {
    // Error messages may echo request data, so stop browsers from sniffing them as HTML.
    Map<String, String> headers =
        Map.of(CONTENT_TYPE, "text/plain; charset=utf-8", "X-Content-Type-Options", "nosniff");
    return of(status, headers, Bytes.utf8(message));
  }

  /** Creates a response with status 200 and the given JSON body. */
  public static HttpReply json(Bytes json) {
    return of(200, Map.of(CONTENT_TYPE, "application/json"), json);
  }

  /**
   * Serializes a value as a JSON response with status 200. The JSON is indented if the request has
   * {@code ?pretty}.
   *
   * @param value a record, collection, map or string; a record component called {@code name}
   *     becomes the JSON field {@code Name}
   */
  public static HttpReply json(HttpCall call, @Nullable Object value) {
    return json(call, value, BodyWriter.MAX_BYTES);
  }

  /**
   * Serializes a value as a JSON response, with a size limit to avoid running out of memory.
   *
   * @throws HttpProblem with status 503 if the JSON exceeds the limit
   */
  public static HttpReply json(HttpCall call, @Nullable Object value, long maxBytes) {
    BodyWriter writer = new BodyWriter(maxBytes);
    ConsulJson.write(value, call.has("pretty"), writer);
    return json(writer.body());
  }

  /** An empty success response. As in Consul, its content type is still JSON. */
  public static HttpReply empty() {
    return of(200, Map.of(CONTENT_TYPE, "application/json; charset=utf-8"), Bytes.EMPTY);
  }

  /** Returns a copy with the given status. */
  public HttpReply withStatus(int value) {
    return of(value, headers(), body(), stream());
  }

  /** Returns a copy with a header added or replaced. */
  public HttpReply withHeader(String name, String value) {
    return withHeaders(Map.of(name, value));
  }

  /** Returns a copy with headers added or replaced. */
  public HttpReply withHeaders(Map<String, String> added) {
    Map<String, String> more = new LinkedHashMap<>(headers());
    more.putAll(added);
    return of(status(), more, body(), stream());
  }
}
