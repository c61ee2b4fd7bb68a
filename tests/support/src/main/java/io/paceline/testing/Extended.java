package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Puts a test, or all tests of a class, into the {@linkplain Suite#EXTENDED extended suite}, which
 * runs every night. A test belongs there if it is inherently slow. It may use everything that an
 * {@link Interop} test may use.
 */
@Tag("extended")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Extended {}
