package io.paceline.consul.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Fields that a request may have, with any value, and that have no effect. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Ignored {
  /** Returns the names of the ignored fields. */
  String[] value() default {};

  /** Returns whether every field that the record lacks is ignored too. */
  boolean unknownFields() default false;
}
