/** One real agent in a large cluster of stand-ins. */
@NullMarked
package io.paceline.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
