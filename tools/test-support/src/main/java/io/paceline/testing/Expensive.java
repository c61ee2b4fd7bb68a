package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a portable test that needs too much CPU time for {@code mvn verify}, such as one that
 * starts many JVMs or whole Spring applications. It still runs for every change, together with the
 * {@linkplain Suite#INTEROP interop suite}. {@code mvn verify -Pexpensive} includes it on any
 * machine.
 */
@Tag("expensive")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Expensive {}
