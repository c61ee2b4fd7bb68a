/**
 * Test support for applications. {@link io.paceline.testkit.TestCluster} runs real nodes in the
 * test's JVM, and {@link io.paceline.testkit.PacelineContainer} runs the agent in a container.
 */
@NullMarked
package io.paceline.testkit;

import org.jspecify.annotations.NullMarked;
