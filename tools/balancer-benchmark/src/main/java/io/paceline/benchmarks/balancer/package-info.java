/** Measures what the balancer and the adapters cost for each request. */
@NullMarked
package io.paceline.benchmarks.balancer;

import org.jspecify.annotations.NullMarked;
