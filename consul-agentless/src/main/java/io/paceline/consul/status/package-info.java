/** Exceptions for failed requests to the Consul servers. */
@NullMarked
package io.paceline.consul.status;

import org.jspecify.annotations.NullMarked;
