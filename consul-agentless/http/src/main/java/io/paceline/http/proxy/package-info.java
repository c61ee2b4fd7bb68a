/** Passes requests through to Consul's servers. This package needs consul-agentless. */
@NullMarked
package io.paceline.http.proxy;

import org.jspecify.annotations.NullMarked;
