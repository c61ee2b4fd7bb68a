package io.paceline.consul.internal.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Lists request fields that are accepted with any value and then ignored. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Ignored {
  /** Returns the names of the ignored fields. */
  String[] value() default {};

  /** Returns whether unknown fields are also ignored. */
  boolean unknownFields() default false;
}
