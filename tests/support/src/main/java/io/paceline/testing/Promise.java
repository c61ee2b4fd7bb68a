package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test as evidence for numbered promises: the rules of {@code docs/specification.md}, and
 * those of {@code docs/explanation/security.md}. The build fails if a promise has no such test, or
 * if a test names a promise that does not exist.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.METHOD)
public @interface Promise {
  /** The numbers of the promises, such as {@code "T3"}. */
  String[] value();
}
