/** Formats, rate-limits and writes the agent's log. */
@NullMarked
package io.paceline.sidecar.log;

import org.jspecify.annotations.NullMarked;
