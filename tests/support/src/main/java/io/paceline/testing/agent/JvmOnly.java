package io.paceline.testing.agent;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** Marks a test of the jar or of its Java runtime, which says nothing about the native agent. */
@Retention(RetentionPolicy.RUNTIME)
@DisabledIfSystemProperty(named = PacelineJar.NATIVE_PROPERTY, matches = ".+")
public @interface JvmOnly {}
