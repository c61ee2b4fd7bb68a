/** Hashes that are the same in every process, so that peers agree without talking. Not API. */
@NullMarked
package io.paceline.common.hash;

import org.jspecify.annotations.NullMarked;
