/**
 * Where the data of a catalog comes from. Gossip, Consul and their merge each implement {@link
 * io.paceline.catalog.source.CatalogSource}. Not API.
 */
@NullMarked
package io.paceline.catalog.source;

import org.jspecify.annotations.NullMarked;
