/** Test utilities that other modules use through gossip-core's test-jar. */
@NullMarked
package io.paceline.testing;

import org.jspecify.annotations.NullMarked;
