/**
 * Request and response types, and the router that dispatches requests to handlers. Handlers do not
 * access sockets.
 */
@NullMarked
package io.paceline.http.internal.routing;

import org.jspecify.annotations.NullMarked;
