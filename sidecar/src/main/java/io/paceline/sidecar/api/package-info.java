/**
 * The endpoints that the agent adds to Consul's API: its process, its log, its metrics and the
 * page.
 */
@NullMarked
package io.paceline.sidecar.api;

import org.jspecify.annotations.NullMarked;
