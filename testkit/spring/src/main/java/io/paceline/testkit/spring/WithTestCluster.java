package io.paceline.testkit.spring;

import io.paceline.testkit.TestCluster;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;

/**
 * Gives each test in a {@code @SpringBootTest} a {@link TestCluster} as a parameter. The
 * application's node is the cluster's first member, {@link TestCluster#application}, so the
 * application finds the stub services that the test starts.
 *
 * <p>The context stays in Spring's cache. After each test, the application's node forgets the other
 * members. If the test has stopped that node, the context is discarded. Classes with this
 * annotation may share a context, so JUnit does not run them in parallel with each other.
 *
 * <p>The application's {@code PacelineCustomizer} beans run too. The node's seeds, keys, bind
 * address, label and timers are replaced, as {@link TestCluster#isolate} describes.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ApplicationClusterExtension.class)
@Import(IsolationRegistrar.class)
// Without this property, tests skip the customizers.
@TestPropertySource(properties = "paceline.join=")
@ResourceLock("io.paceline.testkit.spring.WithTestCluster")
public @interface WithTestCluster {}
