/** The command-line interface, which includes both the agent and its client commands. */
@NullMarked
package io.paceline.sidecar.cli;

import org.jspecify.annotations.NullMarked;
