/**
 * Catalog data sources. {@link io.paceline.catalog.internal.source.CatalogSource} has
 * implementations for gossip, for Consul and for a merged view of both. Not public API.
 */
@NullMarked
package io.paceline.catalog.internal.source;

import org.jspecify.annotations.NullMarked;
