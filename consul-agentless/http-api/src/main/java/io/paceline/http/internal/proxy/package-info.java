/** Forwards requests to the Consul servers. This package requires the consul-agentless module. */
@NullMarked
package io.paceline.http.internal.proxy;

import org.jspecify.annotations.NullMarked;
