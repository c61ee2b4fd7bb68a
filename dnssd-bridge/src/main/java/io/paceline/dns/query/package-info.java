/**
 * Processes DNS messages without I/O, applying the rate limit, response cache and size limits.
 * Start with {@link io.paceline.dns.query.QueryProcessor}.
 */
@NullMarked
package io.paceline.dns.query;

import org.jspecify.annotations.NullMarked;
