/** The {@code /v1/health/} endpoints, which list instances and their checks. */
@NullMarked
package io.paceline.http.internal.health;

import org.jspecify.annotations.NullMarked;
