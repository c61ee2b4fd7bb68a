/** Sources of a catalog that a test fills by hand. */
@NullMarked
package io.paceline.testing.fakes;

import org.jspecify.annotations.NullMarked;
