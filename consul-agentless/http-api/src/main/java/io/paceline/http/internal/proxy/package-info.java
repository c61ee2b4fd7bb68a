/**
 * Forwards requests to the Consul servers. This package requires the consul-agentless module.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.http.internal.proxy;

import org.jspecify.annotations.NullMarked;
