package io.paceline.consul.internal.json;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads records through their canonical constructors. Gson 2.8.2 can write records, but cannot read
 * them. A {@link JsonAdapter} on a component applies only to writing.
 */
final class RecordAdapters implements TypeAdapterFactory {
  @Override
  public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> token) {
    Class<?> type = token.getRawType();
    return type.isRecord() && !type.isAnnotationPresent(JsonAdapter.class)
        ? new Adapter<>(gson, type, gson.getDelegateAdapter(this, token))
        : null;
  }

  /** Returns a component's name in JSON, followed by its alternative names. */
  static List<String> names(RecordComponent component) {
    SerializedName given = component.getAccessor().getAnnotation(SerializedName.class);
    String java = component.getName();
    return given == null
        ? List.of(Character.toUpperCase(java.charAt(0)) + java.substring(1))
        : Stream.concat(Stream.of(given.value()), Stream.of(given.alternate())).toList();
  }

  private static final class Adapter<T> extends TypeAdapter<T> {
    private record Parameter(int index, TypeAdapter<?> adapter) {}

    private final TypeAdapter<T> writer;
    private final Map<String, Parameter> parameters = new HashMap<>();
    private final @Nullable Object[] defaults;
    private final Constructor<?> constructor;

    Adapter(Gson gson, Class<?> type, TypeAdapter<T> writer) {
      this.writer = writer;
      RecordComponent[] components = type.getRecordComponents();
      defaults = new Object[components.length];
      for (int i = 0; i < components.length; i++) {
        RecordComponent component = components[i];
        var parameter =
            new Parameter(i, gson.getAdapter(TypeToken.get(component.getGenericType())));
        names(component).forEach(name -> parameters.put(name, parameter));
        defaults[i] = Array.get(Array.newInstance(component.getType(), 1), 0); // null, 0 or false
      }
      try {
        constructor =
            type.getDeclaredConstructor(
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException(type + " has no canonical constructor", e);
      }
      constructor.setAccessible(true);
    }

    @Override
    public void write(JsonWriter out, T value) throws IOException {
      writer.write(out, value);
    }

    @Override
    // The cast is safe because the constructor belongs to T. Gson allows adapters to return null.
    @SuppressWarnings({"unchecked", "NullAway"})
    public T read(JsonReader in) throws IOException {
      if (in.peek() == JsonToken.NULL) {
        in.nextNull();
        return null;
      }
      @Nullable Object[] arguments = defaults.clone();
      for (in.beginObject(); in.hasNext(); ) {
        Parameter parameter = parameters.get(in.nextName());
        if (parameter == null) {
          in.skipValue();
        } else {
          Object value = parameter.adapter.read(in);
          arguments[parameter.index] = value != null ? value : defaults[parameter.index];
        }
      }
      in.endObject();
      try {
        return (T) constructor.newInstance(arguments);
      } catch (ReflectiveOperationException e) {
        throw new JsonParseException("could not create a " + constructor.getName(), e);
      }
    }
  }
}
