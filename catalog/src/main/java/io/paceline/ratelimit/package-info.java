/** Limits how often something may happen. Not API. */
@NullMarked
package io.paceline.ratelimit;

import org.jspecify.annotations.NullMarked;
