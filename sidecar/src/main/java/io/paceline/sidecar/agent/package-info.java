/** The running agent: what it adds to {@link io.paceline.Paceline} is HTTP, files and signals. */
@NullMarked
package io.paceline.sidecar.agent;

import org.jspecify.annotations.NullMarked;
