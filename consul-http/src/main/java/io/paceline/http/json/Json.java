package io.paceline.http.json;

import com.google.gson.FormattingStyle;
import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.Bytes;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpReply;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Map;

/** Writes JSON to memory, with fields in call order. */
public final class Json {
  private Json() {}

  /** Writes one JSON value. */
  @FunctionalInterface
  public interface Body {
    void writeTo(JsonWriter out) throws IOException;
  }

  /** Writes one element of an array. */
  @FunctionalInterface
  public interface Element<T> {
    void write(JsonWriter out, T value) throws IOException;
  }

  /** A response with status 200, indented if the request has {@code ?pretty}. */
  public static HttpReply reply(HttpCall call, Body body) {
    return HttpReply.json(bytes(call.has("pretty"), body));
  }

  public static Bytes bytes(boolean pretty, Body body) {
    StringWriter text = new StringWriter(512);
    JsonWriter out = new JsonWriter(text);
    out.setFormattingStyle(
        pretty ? FormattingStyle.PRETTY.withIndent("    ") : FormattingStyle.COMPACT);
    try {
      body.writeTo(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e); // unreachable
    }
    return Bytes.utf8(text.toString());
  }

  public static <T> void array(JsonWriter out, Collection<T> values, Element<T> element)
      throws IOException {
    out.beginArray();
    for (T value : values) {
      element.write(out, value);
    }
    out.endArray();
  }

  public static void strings(JsonWriter out, String name, Collection<String> values)
      throws IOException {
    array(out.name(name), values, JsonWriter::value);
  }

  public static void strings(JsonWriter out, String name, Map<String, String> values)
      throws IOException {
    out.name(name).beginObject();
    for (Map.Entry<String, String> entry : values.entrySet()) {
      out.name(entry.getKey()).value(entry.getValue());
    }
    out.endObject();
  }

  /** Writes an empty map as {@code null}, as Go writes a nil map. */
  static void stringsOrNull(JsonWriter out, String name, Map<String, String> values)
      throws IOException {
    if (values.isEmpty()) {
      out.name(name).nullValue();
    } else {
      strings(out, name, values);
    }
  }
}
