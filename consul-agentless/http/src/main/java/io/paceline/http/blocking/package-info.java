/**
 * Consul's blocking queries: the index of a read, its cached response, and the clients that wait.
 */
@NullMarked
package io.paceline.http.blocking;

import org.jspecify.annotations.NullMarked;
