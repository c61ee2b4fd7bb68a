/**
 * Checks callers' arguments, and makes text from peers safe to display. Not public API.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.common.internal.validation;

import org.jspecify.annotations.NullMarked;
