/** Measures the per-request overhead of the balancer and its adapters. */
@NullMarked
package io.paceline.benchmarks.balancer;

import org.jspecify.annotations.NullMarked;
