/** The command-line interface for {@code simulator.jar}. */
@NullMarked
package io.paceline.simulator.cli;

import org.jspecify.annotations.NullMarked;
