package io.paceline.consul.internal.json;

import com.google.gson.Gson;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lenient Gson adapters for responses. A value of the wrong type is treated as missing, and a
 * missing value defaults to the zero value unless its component is {@link Nullable}. The adapters
 * read directly from the stream, because an agent decodes the whole catalog up to once a second and
 * building a tree would double the cost.
 */
final class LenientAdapters implements TypeAdapterFactory {
  private interface Reading {
    @Nullable Object read(JsonReader in) throws IOException;
  }

  @Override
  public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> token) {
    Class<?> type = token.getRawType();
    if (type == String.class) {
      return adapter(JsonToken.STRING, JsonReader::nextString, null);
    } else if (type == boolean.class || type == Boolean.class) {
      return adapter(JsonToken.BOOLEAN, JsonReader::nextBoolean, type.isPrimitive() ? false : null);
    } else if (type == int.class || type == Integer.class) {
      return adapter(JsonToken.NUMBER, LenientAdapters::nextInt, type.isPrimitive() ? 0 : null);
    } else if (type == long.class || type == Long.class) {
      return adapter(JsonToken.NUMBER, LenientAdapters::nextLong, type.isPrimitive() ? 0L : null);
    } else if (type == List.class) {
      return adapter(JsonToken.BEGIN_ARRAY, gson.getDelegateAdapter(this, token)::read, null);
    } else if (type == Map.class) {
      return adapter(JsonToken.BEGIN_OBJECT, gson.getDelegateAdapter(this, token)::read, null);
    } else if (type.isRecord() && type != RawJson.class) {
      Reading record = new Completed(gson, type, gson.getDelegateAdapter(this, token));
      return adapter(JsonToken.BEGIN_OBJECT, record, null);
    }
    return null;
  }

  private static <T> TypeAdapter<T> adapter(
      JsonToken expected, Reading reading, @Nullable Object absent) {
    return new TypeAdapter<>() {
      @Override
      // The cast is safe because create() chose a reader that matches T. Gson allows adapters to
      // return null.
      @SuppressWarnings({"unchecked", "NullAway"})
      public T read(JsonReader in) throws IOException {
        Object value = null;
        if (in.peek() == expected) {
          value = reading.read(in);
        } else {
          in.skipValue();
        }
        return (T) (value != null ? value : absent);
      }

      @Override
      public void write(JsonWriter out, T value) {
        throw new UnsupportedOperationException("only for reading");
      }
    };
  }

  private static @Nullable Long nextLong(JsonReader in) throws IOException {
    try {
      return new BigDecimal(in.nextString()).longValueExact();
    } catch (ArithmeticException | NumberFormatException _) {
      return null;
    }
  }

  /**
   * Reads a number and clamps it to the {@code int} range. Consul can legitimately send larger
   * values, because Go's int is 64 bits wide.
   */
  private static @Nullable Integer nextInt(JsonReader in) throws IOException {
    Long number = nextLong(in);
    return number == null ? null : Math.clamp(number, Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  /**
   * Deserializes a record with Gson, then replaces nulls in non-nullable components with zero
   * values.
   */
  private static final class Completed implements Reading {
    private final Gson gson;
    private final TypeAdapter<?> binding;
    private final List<Method> accessors;
    private final List<Shape> shapes;
    private final Constructor<?> constructor;

    Completed(Gson gson, Class<?> type, TypeAdapter<?> binding) {
      List<RecordComponent> components = Arrays.asList(type.getRecordComponents());
      this.gson = gson;
      this.binding = binding;
      this.accessors = components.stream().map(RecordComponent::getAccessor).toList();
      this.shapes = components.stream().map(item -> Shape.of(item.getAnnotatedType())).toList();
      try {
        this.constructor =
            type.getConstructor(shapes.stream().map(Shape::type).toArray(Class<?>[]::new));
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException(type + " must be public", e);
      }
    }

    @Override
    public Object read(JsonReader in) throws IOException {
      Object bound = binding.read(in);
      @Nullable Object[] values = new Object[shapes.size()];
      try {
        for (int i = 0; i < values.length; i++) {
          values[i] = completed(accessors.get(i).invoke(bound), shapes.get(i));
        }
        return constructor.newInstance(values);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    // Safe because each element is replaced with a value of the same type.
    @SuppressWarnings("unchecked")
    private @Nullable Object completed(@Nullable Object value, Shape shape) {
      if (value == null) {
        return shape.nullable() ? null : gson.fromJson(Normalizer.zero(shape.type()), shape.type());
      }
      if (shape.type() == List.class) {
        ((List<@Nullable Object>) value).replaceAll(item -> completed(item, shape.element()));
      } else if (shape.type() == Map.class) {
        ((Map<?, @Nullable Object>) value)
            .replaceAll((_, item) -> completed(item, shape.element()));
      }
      return value;
    }
  }
}
