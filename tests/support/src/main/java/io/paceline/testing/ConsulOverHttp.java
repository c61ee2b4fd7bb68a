package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks an {@link Interop} test that needs only the HTTP API of {@linkplain ConsulProcess Consul
 * servers}. {@code -Pconsul-docker} runs these tests, with the servers in containers.
 */
@Interop
@Tag("consul-over-http")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface ConsulOverHttp {}
