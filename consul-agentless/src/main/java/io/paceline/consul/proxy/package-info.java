/** Forwards Consul client requests from Paceline's HTTP API to the servers. */
@NullMarked
package io.paceline.consul.proxy;

import org.jspecify.annotations.NullMarked;
