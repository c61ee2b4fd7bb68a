package io.paceline.consul.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Fields that a request may have, with any value, and that have no effect. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Ignored {
  /** Their names. */
  String[] value() default {};

  /** Whether that also holds for every field that the record lacks. */
  boolean unknownFields() default false;
}
