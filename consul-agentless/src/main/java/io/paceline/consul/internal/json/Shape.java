package io.paceline.consul.internal.json;

import static java.util.Objects.requireNonNull;

import com.google.gson.reflect.TypeToken;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import org.jspecify.annotations.Nullable;

/** A declared type. {@code argument} is a list's element type or a map's value type. */
public record Shape(Class<?> type, boolean nullable, @Nullable Shape argument) {
  static Shape of(AnnotatedType declared) {
    Shape argument = null;
    if (declared instanceof AnnotatedParameterizedType generic) {
      AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
      argument = of(arguments[arguments.length - 1]);
    }
    return new Shape(
        TypeToken.get(declared.getType()).getRawType(),
        declared.isAnnotationPresent(Nullable.class),
        argument);
  }

  public Shape element() {
    return requireNonNull(argument);
  }
}
