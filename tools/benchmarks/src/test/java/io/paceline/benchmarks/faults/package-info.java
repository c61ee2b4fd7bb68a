/** Tests packaged agents under faults, with a network namespace for each agent. */
@NullMarked
package io.paceline.benchmarks.faults;

import org.jspecify.annotations.NullMarked;
