/**
 * Follows Consul's catalog with blocking queries, and publishes it as snapshots.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.consul.internal.read;

import org.jspecify.annotations.NullMarked;
