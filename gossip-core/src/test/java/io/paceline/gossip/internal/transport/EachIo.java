package io.paceline.gossip.internal.transport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the annotated test with NIO and, if available, with epoll. */
@ParameterizedTest
@MethodSource("io.paceline.gossip.internal.transport.RunningDriver#kindsOfIo")
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface EachIo {}
