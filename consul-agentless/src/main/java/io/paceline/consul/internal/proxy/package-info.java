/** Forwards Consul client requests from Paceline's HTTP API to the servers. */
@NullMarked
package io.paceline.consul.internal.proxy;

import org.jspecify.annotations.NullMarked;
