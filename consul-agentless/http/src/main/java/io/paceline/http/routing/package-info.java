/** Requests, responses, and the routes between them. Handlers do not access sockets. */
@NullMarked
package io.paceline.http.routing;

import org.jspecify.annotations.NullMarked;
