/**
 * Consul's HTTP API for any catalog and registry. Start with {@link
 * io.paceline.http.internal.HttpApi}.
 */
@NullMarked
package io.paceline.http.internal;

import org.jspecify.annotations.NullMarked;
