/** {@code /v1/health/}: instances with their checks. */
@NullMarked
package io.paceline.http.health;

import org.jspecify.annotations.NullMarked;
