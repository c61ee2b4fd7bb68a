package io.paceline.gossip.transport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A test that runs with NIO, and also with epoll where the platform has it. */
@ParameterizedTest
@MethodSource("io.paceline.gossip.transport.RunningDriver#kindsOfIo")
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface EachIo {}
