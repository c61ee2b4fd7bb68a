package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a randomized test whose number of rounds comes from {@link Suite#rounds}. Every build runs
 * a few rounds, and the {@linkplain Suite#EXTENDED extended suite} runs many.
 */
@Tag("randomized")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Randomized {}
