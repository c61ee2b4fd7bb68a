/**
 * Integrates Paceline with Spring Boot. The application joins the cluster, registers itself, and
 * finds other services through the standard Spring Cloud interfaces. You do not need to call
 * anything, because the adapter configures itself when it is on the class path.
 */
@NullMarked
package io.paceline.spring;

import org.jspecify.annotations.NullMarked;
