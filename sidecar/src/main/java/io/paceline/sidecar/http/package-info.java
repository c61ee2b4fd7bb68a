/** A small HTTP/1.1 server with resource limits. The endpoints are in another package. */
@NullMarked
package io.paceline.sidecar.http;

import org.jspecify.annotations.NullMarked;
