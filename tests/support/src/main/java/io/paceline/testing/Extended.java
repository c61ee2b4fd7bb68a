package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Assigns a test or test class to the nightly {@linkplain Suite#EXTENDED extended suite}. Use this
 * for inherently slow tests. They may depend on anything that is available to {@link Interop}
 * tests.
 */
@Tag("extended")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Extended {}
