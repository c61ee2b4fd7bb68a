/**
 * Tests the {@code paceline} library together with the agent's HTTP API. Neither module depends on
 * the other, so Maven builds and tests them at the same time.
 */
@NullMarked
package io.paceline.system.library;

import org.jspecify.annotations.NullMarked;
