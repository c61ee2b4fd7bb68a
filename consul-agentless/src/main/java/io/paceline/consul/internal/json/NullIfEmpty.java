package io.paceline.consul.internal.json;

import com.google.gson.Gson;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A {@code @JsonAdapter} that writes an empty list or map as {@code null}, as Go does for a nil
 * slice or map.
 */
public final class NullIfEmpty implements TypeAdapterFactory {
  /** Creates the factory. Gson calls this constructor. */
  public NullIfEmpty() {}

  @Override
  public <T> TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
    TypeAdapter<T> plain = gson.getAdapter(type);
    return new TypeAdapter<>() {
      @Override
      public void write(JsonWriter out, T value) throws IOException {
        if (value.equals(Map.of()) || value.equals(List.of())) {
          out.jsonValue("null");
        } else {
          plain.write(out, value);
        }
      }

      @Override
      public T read(JsonReader in) throws IOException {
        return plain.read(in);
      }
    };
  }
}
