/**
 * The agent process: its command line, configuration, HTTP API and wiring. It contains no protocol
 * logic.
 */
@NullMarked
package io.paceline.sidecar;

import org.jspecify.annotations.NullMarked;
