/** Follows Consul's catalog with blocking queries, and publishes it as snapshots. */
@NullMarked
package io.paceline.consul.internal.read;

import org.jspecify.annotations.NullMarked;
