/** Benchmarks one real agent in a large cluster of simulated peers. */
@NullMarked
package io.paceline.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
