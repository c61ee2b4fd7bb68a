package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Assigns a test or test class to the {@linkplain Suite#INTEROP interop suite}. Use this for tests
 * that need an external program, root, Linux, POSIX permissions or signals, a specific JDK, or an
 * address other than 127.0.0.1, and for those that inherently take several seconds.
 */
@Tag("interop")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Interop {}
