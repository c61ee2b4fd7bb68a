package io.paceline.dns.server;

import io.paceline.testing.BothSuites;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A test that takes a {@link NettyTransport}: NIO in the portable suite, epoll in the other. */
@BothSuites
@ParameterizedTest
@MethodSource("io.paceline.dns.server.NettyTransports#ofSuite")
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface EachTransport {}
