/**
 * Compares Paceline and Serf under identical faults. The clusters run concurrently, each in its own
 * network namespaces.
 */
@NullMarked
package io.paceline.benchmarks.faults;

import org.jspecify.annotations.NullMarked;
