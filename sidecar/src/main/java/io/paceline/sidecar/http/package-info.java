/** A small HTTP/1.1 server with resource limits, independent of any endpoint. */
@NullMarked
package io.paceline.sidecar.http;

import org.jspecify.annotations.NullMarked;
