/**
 * Processes DNS messages without I/O, applying the rate limit, response cache and size limits.
 * Start with {@link io.paceline.dns.internal.query.QueryProcessor}.
 */
@NullMarked
package io.paceline.dns.internal.query;

import org.jspecify.annotations.NullMarked;
