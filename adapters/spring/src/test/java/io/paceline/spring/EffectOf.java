package io.paceline.spring;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the properties whose effect a test verifies: it fails if one of them is ignored. {@link
 * DocumentedPropertiesTest} requires such a test for each documented property.
 */
@Retention(RetentionPolicy.SOURCE)
@Target({ElementType.METHOD, ElementType.TYPE})
@interface EffectOf {
  /** The names, as literals. */
  String[] value();
}
