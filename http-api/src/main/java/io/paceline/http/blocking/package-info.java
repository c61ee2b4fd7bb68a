/** Consul's blocking queries: query indexes, response caching and waiting clients. */
@NullMarked
package io.paceline.http.blocking;

import org.jspecify.annotations.NullMarked;
