package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Links a test to the numbered promises it verifies, which are the rules and security promises in
 * {@code docs/specification.md}. The build fails if a promise has no test, or if a test refers to
 * an unknown promise.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.METHOD)
public @interface Promise {
  /** The promise IDs, such as {@code "T3"}. */
  String[] value();
}
