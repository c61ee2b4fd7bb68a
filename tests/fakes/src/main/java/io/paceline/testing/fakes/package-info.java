/** Fake catalog sources that tests populate directly. */
@NullMarked
package io.paceline.testing.fakes;

import org.jspecify.annotations.NullMarked;
