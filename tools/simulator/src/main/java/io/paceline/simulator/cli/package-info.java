/** The command line of {@code simulator.jar}. */
@NullMarked
package io.paceline.simulator.cli;

import org.jspecify.annotations.NullMarked;
