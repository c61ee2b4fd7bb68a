/**
 * The running agent, which adds an HTTP server, service files and signal handling to {@link
 * io.paceline.Paceline}.
 */
@NullMarked
package io.paceline.sidecar.agent;

import org.jspecify.annotations.NullMarked;
