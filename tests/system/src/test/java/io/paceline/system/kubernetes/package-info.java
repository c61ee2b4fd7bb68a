/** Runs the Kubernetes guide in a real cluster and measures the impact on clients. */
@NullMarked
package io.paceline.system.kubernetes;

import org.jspecify.annotations.NullMarked;
