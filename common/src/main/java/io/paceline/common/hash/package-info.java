/** Hashes that are the same in every process, so peers need no coordination. Not public API. */
@NullMarked
package io.paceline.common.hash;

import org.jspecify.annotations.NullMarked;
