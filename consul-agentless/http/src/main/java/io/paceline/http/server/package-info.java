/** A small HTTP/1.1 server with resource limits. It knows no endpoint. */
@NullMarked
package io.paceline.http.server;

import org.jspecify.annotations.NullMarked;
