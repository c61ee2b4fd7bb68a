/** Runs the guide for Kubernetes in a real cluster, and measures what clients see meanwhile. */
@NullMarked
package io.paceline.system.kubernetes;

import org.jspecify.annotations.NullMarked;
