package io.paceline.consul.model;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.util.Map;
import java.util.TreeMap;

/**
 * An HTTP response from a server.
 *
 * @param headers the response headers, with case-insensitive names
 */
public record ModelResponse(int status, Map<String, String> headers, String body) {
  public ModelResponse {
    Map<String, String> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    anyCase.putAll(headers);
    headers = anyCase;
  }

  /** Returns a response without headers. */
  public static ModelResponse of(int status, String body) {
    return new ModelResponse(status, Map.of(), body);
  }

  /** Returns a copy with the given header. */
  public ModelResponse with(String header, Object value) {
    Map<String, String> more = new TreeMap<>(headers);
    more.put(header, value.toString());
    return new ModelResponse(status, more, body);
  }

  ModelResponse without(String header) {
    ModelResponse copy = new ModelResponse(status, headers, body);
    copy.headers.remove(header);
    return copy;
  }

  /** Returns the value of {@code X-Consul-Index}, or 0 if the header is missing. */
  public long index() {
    return Long.parseLong(headers.getOrDefault("X-Consul-Index", "0"));
  }

  /** Parses the body. */
  public JsonElement json() {
    return JsonParser.parseString(body);
  }
}
