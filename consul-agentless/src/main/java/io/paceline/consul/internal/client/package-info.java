/** The HTTP client for the Consul servers: connections, limits, server selection and failover. */
@NullMarked
package io.paceline.consul.internal.client;

import org.jspecify.annotations.NullMarked;
