/** The {@code /v1/agent/} endpoints for local services and checks. */
@NullMarked
package io.paceline.http.internal.agent;

import org.jspecify.annotations.NullMarked;
