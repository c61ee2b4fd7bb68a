/**
 * A benchmark that counts failed requests under Paceline and alternative systems by running real
 * processes and parsing their output. Instances are identified by port.
 */
@NullMarked
package io.paceline.benchmarks.calls;

import org.jspecify.annotations.NullMarked;
