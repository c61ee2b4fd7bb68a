/** Forwards the requests of Consul's clients to the servers, for Paceline's HTTP API. */
@NullMarked
package io.paceline.consul.proxy;

import org.jspecify.annotations.NullMarked;
