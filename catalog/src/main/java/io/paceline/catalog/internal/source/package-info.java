/**
 * Catalog data sources. {@link io.paceline.catalog.internal.source.SnapshotSource} has
 * implementations for gossip and for Consul. Not public API.
 */
@NullMarked
package io.paceline.catalog.internal.source;

import org.jspecify.annotations.NullMarked;
