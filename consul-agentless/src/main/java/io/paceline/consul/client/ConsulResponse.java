package io.paceline.consul.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonParseException;
import io.paceline.consul.json.ConsulJson;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A complete response of a Consul server.
 *
 * @param status of HTTP
 * @param body bounded by the transport
 * @param headers the ones that Consul adds
 */
public record ConsulResponse(int status, String body, Headers headers) {
  private static final Gson GSON = new Gson();

  /**
   * Consul's response headers. A header that is missing or invalid is absent.
   *
   * @param index the index of the response, valid for this server only
   * @param knownLeader whether the server knew a leader; trust it for stale reads only
   * @param lastContactMillis how long ago the server heard from the leader
   * @param filteredByAcls whether ACLs filtered the results
   * @param defaultDeny whether ACLs deny what no rule allows
   * @param retryAfterSeconds when to retry
   */
  public record Headers(
      OptionalLong index,
      Optional<Boolean> knownLeader,
      OptionalLong lastContactMillis,
      boolean filteredByAcls,
      boolean defaultDeny,
      OptionalLong retryAfterSeconds) {
    public static final Headers NONE =
        new Headers(
            OptionalLong.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            false,
            false,
            OptionalLong.empty());

    public static Headers parse(Function<String, @Nullable String> header) {
      return new Headers(
          number(header.apply("X-Consul-Index")),
          Optional.ofNullable(header.apply("X-Consul-KnownLeader")).map("true"::equals),
          number(header.apply("X-Consul-LastContact")),
          "true".equals(header.apply("X-Consul-Results-Filtered-By-ACLs")),
          "deny".equals(header.apply("X-Consul-Default-Acl-Policy")),
          number(header.apply("Retry-After")));
    }

    private static OptionalLong number(@Nullable String text) {
      try {
        long value = text == null ? -1 : Long.parseLong(text.trim());
        return value < 0 ? OptionalLong.empty() : OptionalLong.of(value);
      } catch (NumberFormatException e) {
        return OptionalLong.empty();
      }
    }
  }

  /** Buffers a response. The limit counts decompressed bytes. */
  public static ResponseReader<ConsulResponse> reader(int bytesMax) {
    return (status, headers, body) -> {
      byte[] bytes = new BoundedInput(body, bytesMax).readAllBytes();
      return new ConsulResponse(status, new String(bytes, UTF_8), Headers.parse(headers::get));
    };
  }

  public boolean isSuccess() {
    return status == 200;
  }

  /** Returns the body as a stream, for a response that is too large to be parsed in one piece. */
  public InputStream open() {
    return new ByteArrayInputStream(body.getBytes(UTF_8));
  }

  /** The body as JSON. */
  public JsonElement json() throws ConsulException {
    try {
      JsonElement json = GSON.fromJson(body, JsonElement.class);
      return json == null ? JsonNull.INSTANCE : json;
    } catch (JsonParseException e) {
      throw new ConsulException(Kind.BAD_RESPONSE, "the response is not JSON", e);
    }
  }

  /** The body as a record, in which a missing, null or wrongly typed value is empty. */
  public <T extends Record> T as(Class<T> type) throws ConsulException {
    return ConsulJson.readResponse(json(), type);
  }

  /** The body as a list of such records; empty unless it is an array. */
  public <T extends Record> List<T> asList(Class<T> type) throws ConsulException {
    return ConsulJson.readResponses(json(), type);
  }

  /** The error text, truncated because it is remote input that is logged. */
  public String reason() {
    String line = body.strip().replaceAll("[\\p{Cntrl}]+", " ");
    return line.length() <= 300 ? line : line.substring(0, 300) + "…";
  }

  /** The meaning of a status other than 200. */
  public Kind failure() {
    return switch (status) {
      case 401 -> body.contains("ACL support disabled") ? Kind.ACLS_DISABLED : Kind.BAD_RESPONSE;
      case 403 -> Kind.DENIED;
      case 404 -> Kind.NOT_FOUND;
      case 409 -> Kind.CONFLICT;
      case 429 -> Kind.RATE_LIMITED;
      // Any other 503 is that of a proxy, whose server is down.
      case 503 -> body.contains("rate limit") ? Kind.OVERLOADED : Kind.BAD_RESPONSE;
      case 400, 405, 413 -> Kind.REJECTED;
      default -> status >= 500 ? Kind.SERVER_ERROR : Kind.BAD_RESPONSE;
    };
  }
}
