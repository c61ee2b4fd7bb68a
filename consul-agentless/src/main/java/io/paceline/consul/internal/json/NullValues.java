package io.paceline.consul.internal.json;

import com.google.gson.Gson;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;

/** A {@code @JsonAdapter} that writes the null values of a map, which Gson would otherwise omit. */
public final class NullValues implements TypeAdapterFactory {
  /** Creates the factory. Gson calls this constructor. */
  public NullValues() {}

  @Override
  public <T> TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
    TypeAdapter<T> plain = gson.getAdapter(type);
    return new TypeAdapter<>() {
      @Override
      public void write(JsonWriter out, T value) throws IOException {
        out.setSerializeNulls(true);
        plain.write(out, value);
        out.setSerializeNulls(false);
      }

      @Override
      public T read(JsonReader in) throws IOException {
        return plain.read(in);
      }
    };
  }
}
