/**
 * The protocol-independent model shared by all modules: service instances, nodes, health, and the
 * read side of a catalog. Start with {@link io.paceline.catalog.ServiceCatalog}.
 */
@NullMarked
package io.paceline.catalog;

import org.jspecify.annotations.NullMarked;
