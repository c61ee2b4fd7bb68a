package io.paceline.consul.json;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.TypeAdapter;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;

/** Valid JSON that is written as it is (Go: {@code json.RawMessage}). */
@JsonAdapter(RawJson.Adapter.class)
public record RawJson(String text) {
  /** A field that is shown with the value null. */
  public static final RawJson NULL = new RawJson("null");

  /** An object without fields. */
  public static final RawJson EMPTY_OBJECT = new RawJson("{}");

  static final class Adapter extends TypeAdapter<RawJson> {
    /** Unlike {@code JsonParser}, it passes a failure of the stream on as it is. */
    private static final TypeAdapter<JsonElement> TREE = new Gson().getAdapter(JsonElement.class);

    @Override
    public void write(JsonWriter out, RawJson value) throws IOException {
      out.jsonValue(value.text);
    }

    @Override
    public RawJson read(JsonReader in) throws IOException {
      return new RawJson(TREE.read(in).toString());
    }
  }
}
