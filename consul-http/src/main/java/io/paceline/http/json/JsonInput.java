package io.paceline.http.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.paceline.catalog.Bytes;
import io.paceline.http.routing.HttpProblem;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses untrusted JSON with a strict grammar, bounded nesting and exactly one value. Every error
 * is a 400 with the reason. The caller has already limited the size.
 */
public final class JsonInput {
  private static final int NESTING_MAX = 32;
  private static final String FAILED = "Request decode failed: ";

  private JsonInput() {}

  public static JsonObject object(Bytes body) {
    if (body.utf8().isBlank()) {
      throw bad("EOF");
    }
    try (JsonReader reader = new JsonReader(new StringReader(body.utf8()))) {
      reader.setStrictness(Strictness.STRICT);
      reader.setNestingLimit(NESTING_MAX);
      JsonElement value = JsonParser.parseReader(reader);
      if (reader.peek() != JsonToken.END_DOCUMENT) {
        throw bad("malformed JSON");
      }
      return object("the body", value);
    } catch (EOFException e) {
      throw bad("unexpected EOF");
    } catch (IOException | JsonParseException | NumberFormatException e) {
      throw bad(e.getCause() instanceof EOFException ? "unexpected EOF" : "malformed JSON");
    }
  }

  public static JsonObject object(String field, JsonElement value) {
    if (value instanceof JsonObject object) {
      return object;
    }
    throw bad(field + " must be an object");
  }

  /** A field in any letter case, as Go matches it; empty if it is absent or null. */
  public static Optional<JsonElement> field(JsonObject object, String name) {
    return object.entrySet().stream()
        .filter(field -> field.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .filter(value -> !value.isJsonNull())
        .findFirst();
  }

  /** A string {@link #field}; "" if it is absent. */
  public static String text(JsonObject object, String name) {
    return field(object, name).map(value -> string(name, value)).orElse("");
  }

  public static double number(String field, JsonElement value) {
    if (value.isJsonPrimitive()
        && value.getAsJsonPrimitive().isNumber()
        && Double.isFinite(value.getAsDouble())) {
      return value.getAsDouble();
    }
    throw bad(field + " must be a finite number");
  }

  public static JsonArray array(String field, JsonElement value) {
    if (value instanceof JsonArray array) {
      return array;
    }
    throw bad(field + " must be an array");
  }

  public static String string(String field, JsonElement value) {
    if (value.isJsonPrimitive() && value.getAsJsonPrimitive().isString()) {
      return value.getAsString();
    }
    throw bad(field + " must be a string");
  }

  public static boolean bool(String field, JsonElement value) {
    if (value.isJsonPrimitive() && value.getAsJsonPrimitive().isBoolean()) {
      return value.getAsBoolean();
    }
    throw bad(field + " must be true or false");
  }

  /** An object whose values are strings, in its order. */
  public static Map<String, String> strings(String field, JsonElement value) {
    Map<String, String> strings = new LinkedHashMap<>();
    object(field, value)
        .entrySet()
        .forEach(e -> strings.put(e.getKey(), string(field, e.getValue())));
    return strings;
  }

  public static int integer(String field, JsonElement value) {
    if (value.isJsonPrimitive() && value.getAsJsonPrimitive().isNumber()) {
      try {
        return new BigDecimal(value.getAsString()).intValueExact();
      } catch (ArithmeticException | NumberFormatException e) {
        throw bad(field + " must be a 32-bit integer");
      }
    }
    throw bad(field + " must be a number");
  }

  /** A text such as {@code 10s}, or a number of nanoseconds. */
  public static Duration duration(String field, JsonElement value) {
    if (value.isJsonPrimitive() && value.getAsJsonPrimitive().isNumber()) {
      return nanoseconds(field, value.getAsString());
    }
    String text = string(field, value);
    return text.isEmpty()
        ? Duration.ZERO
        : GoDuration.parse(text).orElseThrow(() -> bad("time: invalid duration \"" + text + '"'));
  }

  private static Duration nanoseconds(String field, String number) {
    try {
      return Duration.ofNanos(new BigDecimal(number).longValueExact());
    } catch (ArithmeticException | NumberFormatException e) {
      throw bad(field + " must be a duration");
    }
  }

  /** Whether this is a Go zero value, or an object of them. Clients send these for unset fields. */
  public static boolean isZero(JsonElement value) {
    if (value instanceof JsonObject object) {
      return object.asMap().values().stream().allMatch(JsonInput::isZero);
    }
    if (value instanceof JsonArray array) {
      return array.isEmpty();
    }
    return List.of("null", "false", "0", "\"\"").contains(value.toString());
  }

  public static HttpProblem unknownField(String field) {
    return bad("json: unknown field \"" + field + '"');
  }

  private static HttpProblem bad(String what) {
    return new HttpProblem(400, FAILED + what);
  }
}
