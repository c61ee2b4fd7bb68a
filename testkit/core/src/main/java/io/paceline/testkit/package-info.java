/**
 * Test support for applications: a {@link io.paceline.testkit.TestCluster} of real nodes in the
 * test's JVM, and the agent as a {@link io.paceline.testkit.PacelineContainer}.
 */
@NullMarked
package io.paceline.testkit;

import org.jspecify.annotations.NullMarked;
