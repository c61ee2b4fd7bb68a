/** Measures how fast changes and failures reach 60 members in Paceline, ScaleCube and Serf. */
@NullMarked
package io.paceline.benchmarks.spread;

import org.jspecify.annotations.NullMarked;
