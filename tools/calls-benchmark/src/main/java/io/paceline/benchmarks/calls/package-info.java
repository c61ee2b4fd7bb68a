/**
 * Counts failed requests for Paceline and the alternatives. It starts real processes and reads what
 * they print. An instance is identified by its port.
 */
@NullMarked
package io.paceline.benchmarks.calls;

import org.jspecify.annotations.NullMarked;
