package io.paceline.consul.internal.json;

import java.util.Optional;

/** A field of a request, under its canonical name. */
public record RequestField(String name, Shape shape) {
  /** Returns the field of a record that a client means by this spelling, if there is one. */
  public static Optional<RequestField> of(Class<?> record, String spelling) {
    return Optional.ofNullable(Normalizer.field(record, spelling));
  }
}
