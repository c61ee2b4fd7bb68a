package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Puts a test, or all tests of a class, into the {@linkplain Suite#INTEROP interop suite}. A test
 * belongs there if it needs another program, root, Linux, POSIX permissions or signals, a certain
 * JDK, or an address other than 127.0.0.1.
 */
@Tag("interop")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Interop {}
