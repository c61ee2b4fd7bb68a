/** The test kit in a Spring Boot test: {@link io.paceline.testkit.spring.WithTestCluster}. */
@NullMarked
package io.paceline.testkit.spring;

import org.jspecify.annotations.NullMarked;
