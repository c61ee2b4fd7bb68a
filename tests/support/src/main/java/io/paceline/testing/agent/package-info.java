/** Runs the packaged agent as a process. */
@NullMarked
package io.paceline.testing.agent;

import org.jspecify.annotations.NullMarked;
