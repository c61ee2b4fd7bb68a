package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a portable test that needs too much CPU time for {@code mvn verify}, such as one that
 * starts many JVMs, floods a port or reads all class files. It still runs for every change, with
 * the {@linkplain Suite#INTEROP interop suite}. {@code mvn verify -Pexpensive} includes it on any
 * machine, and so does naming it with {@code -Dtest}.
 */
@Tag("expensive")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Expensive {}
