/** The failures of requests to Consul's servers. */
@NullMarked
package io.paceline.consul.status;

import org.jspecify.annotations.NullMarked;
