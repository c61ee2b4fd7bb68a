package io.paceline.testing.agent;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * Marks a test that covers the jar or its Java runtime, and therefore does not apply to the native
 * agent.
 */
@Retention(RetentionPolicy.RUNTIME)
@DisabledIfSystemProperty(named = PacelineJar.NATIVE_PROPERTY, matches = ".+")
public @interface JvmOnly {}
