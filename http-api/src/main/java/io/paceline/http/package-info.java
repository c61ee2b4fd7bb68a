/** Consul's HTTP API for any catalog and registry. Start with {@link io.paceline.http.HttpApi}. */
@NullMarked
package io.paceline.http;

import org.jspecify.annotations.NullMarked;
