/** The processes that {@code tools/benchmarks/run servers} compares with Consul's own agents. */
@NullMarked
package io.paceline.benchmarks.consul;

import org.jspecify.annotations.NullMarked;
