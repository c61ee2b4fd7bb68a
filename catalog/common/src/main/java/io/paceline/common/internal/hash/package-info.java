/**
 * Stable hash functions that let peers reach the same result without coordination. Not public API.
 */
@NullMarked
package io.paceline.common.internal.hash;

import org.jspecify.annotations.NullMarked;
