/** How quickly members that start together form one cluster. */
@NullMarked
package io.paceline.benchmarks.seeds;

import org.jspecify.annotations.NullMarked;
