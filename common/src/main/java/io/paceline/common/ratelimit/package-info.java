/** Limits how often something may happen. Not API. */
@NullMarked
package io.paceline.common.ratelimit;

import org.jspecify.annotations.NullMarked;
