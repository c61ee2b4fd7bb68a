package io.paceline.gossip.transport;

import io.paceline.testing.BothSuites;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A test that takes an {@link EventLoops.Io}: NIO in the portable suite, epoll in the other. */
@BothSuites
@ParameterizedTest
@MethodSource("io.paceline.gossip.transport.RunningDriver#kindsOfIo")
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface EachIo {}
