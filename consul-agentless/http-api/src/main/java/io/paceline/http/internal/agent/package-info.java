/**
 * The {@code /v1/agent/} endpoints for local services and checks.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.http.internal.agent;

import org.jspecify.annotations.NullMarked;
