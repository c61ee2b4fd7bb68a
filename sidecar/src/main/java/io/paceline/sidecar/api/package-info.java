/**
 * The endpoints that the agent adds to Consul's API for process control, logs, metrics and the
 * status page.
 */
@NullMarked
package io.paceline.sidecar.api;

import org.jspecify.annotations.NullMarked;
