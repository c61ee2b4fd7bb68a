/**
 * The HTTP client for the Consul servers: connections, limits, server selection and failover.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.consul.internal.client;

import org.jspecify.annotations.NullMarked;
