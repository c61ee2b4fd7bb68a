/** The command line: the agent and its client commands, in one jar. */
@NullMarked
package io.paceline.sidecar.cli;

import org.jspecify.annotations.NullMarked;
