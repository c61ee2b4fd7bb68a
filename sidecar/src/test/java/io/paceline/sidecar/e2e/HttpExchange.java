package io.paceline.sidecar.e2e;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.paceline.testing.Http;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A request and its response.
 *
 * @param request the method and path, such as {@code GET /v1/agent/self}
 * @param content the response body, as JSON or plain text
 */
record HttpExchange(
    String request, String body, int status, Map<String, String> headers, JsonElement content) {
  /** Returns the exchanges recorded from a real Consul agent, in order. */
  static List<HttpExchange> recorded() throws IOException {
    try (BufferedReader lines =
            new BufferedReader(
                new InputStreamReader(
                    Objects.requireNonNull(
                        HttpExchange.class.getResourceAsStream("/consul-http.jsonl")),
                    StandardCharsets.UTF_8));
        Stream<String> all = lines.lines()) {
      return all.map(HttpExchange::withLongTtl)
          .map(line -> read(JsonParser.parseString(line).getAsJsonObject()))
          .toList();
    }
  }

  /**
   * Extends the recorded TTL so that it can't expire during a slow replay. The TTL doesn't appear
   * in any response.
   */
  private static String withLongTtl(String line) {
    return line.replace("\"TTL\":\"15s\"", "\"TTL\":\"1h\"");
  }

  private static HttpExchange read(JsonObject line) {
    JsonElement body = line.has("body") ? line.get("body") : line.get("raw");
    Map<String, String> headers = noHeaders();
    line.getAsJsonObject("headers")
        .entrySet()
        .forEach(e -> headers.put(e.getKey(), e.getValue().getAsString()));
    return new HttpExchange(
        line.get("request").getAsString(),
        body == null ? "" : body.isJsonPrimitive() ? body.getAsString() : body.toString(),
        line.get("status").getAsInt(),
        headers,
        line.has("json") ? line.get("json") : line.get("text"));
  }

  private static Map<String, String> noHeaders() {
    return new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  }

  /** Sends the same request to another server. */
  HttpExchange at(String server) throws IOException {
    return ask(server, request, body);
  }

  static HttpExchange ask(String server, String request, String body) throws IOException {
    String method = request.substring(0, request.indexOf(' '));
    HttpResponse<String> reply =
        Http.send(method, "http://" + server + request.substring(method.length() + 1), body);
    Map<String, String> headers = noHeaders();
    reply.headers().map().forEach((name, values) -> headers.put(name, values.get(0)));
    return new HttpExchange(
        request, body, reply.statusCode(), headers, content(headers, reply.body()));
  }

  private static JsonElement content(Map<String, String> headers, String text) {
    boolean json = headers.getOrDefault("Content-Type", "").startsWith("application/json");
    return json && !text.isEmpty() ? JsonParser.parseString(text) : new JsonPrimitive(text);
  }
}
