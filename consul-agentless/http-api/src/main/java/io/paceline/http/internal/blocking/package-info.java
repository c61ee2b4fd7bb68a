/** Consul's blocking queries: query indexes, response caching and waiting clients. */
@NullMarked
package io.paceline.http.internal.blocking;

import org.jspecify.annotations.NullMarked;
