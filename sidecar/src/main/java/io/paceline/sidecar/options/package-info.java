/**
 * Reads the agent's options from flags, environment variables and the YAML file, and generates
 * their help text. The options include both the common member settings and the agent-only settings.
 */
@NullMarked
package io.paceline.sidecar.options;

import org.jspecify.annotations.NullMarked;
