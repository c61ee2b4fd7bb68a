package io.paceline.spring;

import java.lang.reflect.Field;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.springframework.util.ReflectionUtils;

/**
 * Reaches the transport below a client of Spring, for which Spring has no API (ADR 129). A field is
 * found by its type. A later Spring may lack it, so each caller has a way to go on without it.
 */
final class PrivateFields {
  private PrivateFields() {}

  static <T> Optional<T> read(Object owner, Class<T> type) {
    return find(owner, type).map(field -> type.cast(ReflectionUtils.getField(field, owner)));
  }

  /** Returns whether the field was changed. The owner must belong to a single request. */
  static <T> boolean replace(Object owner, Class<T> type, UnaryOperator<T> change) {
    Field field = find(owner, type).orElse(null);
    if (field == null) {
      return false;
    }
    try {
      field.set(owner, change.apply(type.cast(field.get(owner))));
      return true;
    } catch (IllegalAccessException e) {
      return false; // the JVM forbids changing a final field
    }
  }

  private static Optional<Field> find(Object owner, Class<?> type) {
    return Optional.ofNullable(ReflectionUtils.findField(owner.getClass(), null, type))
        .filter(Field::trySetAccessible);
  }
}
