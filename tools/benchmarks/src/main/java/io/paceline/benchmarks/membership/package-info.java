/** The Paceline members for the failure detection and propagation benchmarks. */
@NullMarked
package io.paceline.benchmarks.membership;

import org.jspecify.annotations.NullMarked;
