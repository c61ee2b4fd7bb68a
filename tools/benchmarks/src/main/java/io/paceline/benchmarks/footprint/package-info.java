/** An agent's idle footprint and startup time, compared with Consul and Serf. */
@NullMarked
package io.paceline.benchmarks.footprint;

import org.jspecify.annotations.NullMarked;
