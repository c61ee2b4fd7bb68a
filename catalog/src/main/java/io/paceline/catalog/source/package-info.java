/**
 * Where the data of a catalog comes from. Gossip, Consul and the source that merges the two each
 * implement {@link io.paceline.catalog.source.CatalogSource}. Not API.
 */
@NullMarked
package io.paceline.catalog.source;

import org.jspecify.annotations.NullMarked;
