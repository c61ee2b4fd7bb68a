package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test that has cases in the portable suite and in the interop suite, such as one for NIO
 * and one for Linux's epoll. It gets its cases from {@link Suite#cases}.
 */
@Tag("both-suites")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface BothSuites {}
