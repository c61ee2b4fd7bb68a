/** The HTTP client for Consul's servers: connections, limits, selection of a server, failover. */
@NullMarked
package io.paceline.consul.client;

import org.jspecify.annotations.NullMarked;
