package io.paceline.consul.internal.json;

import com.google.gson.TypeAdapter;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;

/** Valid JSON that is written verbatim (Go: {@code json.RawMessage}). */
@JsonAdapter(RawJson.Adapter.class)
public record RawJson(String text) {
  /** An explicit JSON {@code null}. */
  public static final RawJson NULL = new RawJson("null");

  /** An empty JSON object. */
  public static final RawJson EMPTY_OBJECT = new RawJson("{}");

  static final class Adapter extends TypeAdapter<RawJson> {
    @Override
    public void write(JsonWriter out, RawJson value) throws IOException {
      out.jsonValue(value.text);
    }

    @Override
    public RawJson read(JsonReader in) throws IOException {
      return new RawJson(JsonText.read(in).toString());
    }
  }
}
