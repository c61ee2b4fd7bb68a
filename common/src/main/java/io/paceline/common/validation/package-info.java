/** Checks callers' arguments, and makes text from peers safe to display. Not API. */
@NullMarked
package io.paceline.common.validation;

import org.jspecify.annotations.NullMarked;
