/**
 * Catalog data sources. {@link io.paceline.catalog.internal.source.SnapshotSource} has
 * implementations for gossip and for Consul. Not public API.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.catalog.internal.source;

import org.jspecify.annotations.NullMarked;
