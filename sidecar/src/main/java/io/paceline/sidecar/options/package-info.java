/**
 * The agent's options: the settings of every member, and those that only the agent has. This
 * package reads them from flags, the environment and the YAML file, and prints their help.
 */
@NullMarked
package io.paceline.sidecar.options;

import org.jspecify.annotations.NullMarked;
