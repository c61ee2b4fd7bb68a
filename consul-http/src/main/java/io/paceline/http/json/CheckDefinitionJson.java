package io.paceline.http.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.http.routing.HttpProblem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The {@code Definition} of a check in the catalog. As in Consul, it is kept for an external
 * monitor, and no agent runs it. Unknown fields and zero values are dropped.
 */
public final class CheckDefinitionJson {
  private static final List<String> TEXTS =
      List.of(
          "HTTP",
          "Method",
          "Body",
          "TLSServerName",
          "TCP",
          "UDP",
          "H2PING",
          "GRPC",
          "OSService",
          "AliasNode",
          "AliasService");
  private static final List<String> FLAGS =
      List.of("TLSSkipVerify", "DisableRedirects", "TCPUseTLS", "H2PingUseTLS", "GRPCUseTLS");
  private static final List<String> DURATIONS =
      List.of("Interval", "Timeout", "DeregisterCriticalServiceAfter");

  private CheckDefinitionJson() {}

  /** The validated definition as Consul writes it; "" if it sets nothing. */
  public static String read(JsonObject json) {
    JsonObject kept = new JsonObject();
    copy(json, kept, TEXTS, (name, value) -> new JsonPrimitive(JsonInput.string(name, value)));
    copy(json, kept, FLAGS, (name, value) -> new JsonPrimitive(JsonInput.bool(name, value)));
    copy(json, kept, DURATIONS, CheckDefinitionJson::duration);
    copy(json, kept, List.of("Header"), CheckDefinitionJson::headers);
    return kept.isEmpty() ? "" : kept.toString();
  }

  private static void copy(
      JsonObject from,
      JsonObject to,
      List<String> names,
      BiFunction<String, JsonElement, JsonElement> reader) {
    for (String name : names) {
      JsonInput.field(from, name)
          .map(value -> reader.apply(name, value))
          .filter(value -> !JsonInput.isZero(value))
          .ifPresent(value -> to.add(name, value));
    }
  }

  private static JsonElement duration(String name, JsonElement value) {
    Duration duration = JsonInput.duration(name, value);
    if (duration.isNegative() || duration.compareTo(Duration.ofNanos(Long.MAX_VALUE)) > 0) {
      throw new HttpProblem(400, name + " (" + value + ") must be 0 to 292 years");
    }
    return new JsonPrimitive(GoDuration.text(Duration.ofMillis(duration.toMillis())));
  }

  private static JsonElement headers(String name, JsonElement value) {
    for (JsonElement values : JsonInput.object(name, value).asMap().values()) {
      JsonInput.array(name, values).forEach(text -> JsonInput.string(name, text));
    }
    return value;
  }

  static void write(JsonWriter out, CheckReport check) throws IOException {
    String json = check.definition().map(CheckDefinitionJson::validated).orElse("");
    out.jsonValue(json.isEmpty() ? "{}" : json);
  }

  /** A peer's record may have any text, which must not break a response. */
  private static String validated(String definition) {
    try {
      return read(JsonInput.object(Bytes.utf8(definition)));
    } catch (HttpProblem e) {
      return "";
    }
  }
}
