/**
 * Forwards Consul client requests from Paceline's HTTP API to the servers.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.consul.internal.proxy;

import org.jspecify.annotations.NullMarked;
