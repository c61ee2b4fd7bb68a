/**
 * The HTTP API: Consul's paths and JSON formats, with extensions under {@code /v1/paceline/}.
 * Handlers are functions of the request and {@code LocalAgent}, and do not access sockets.
 */
@NullMarked
package io.paceline.sidecar.api;

import org.jspecify.annotations.NullMarked;
