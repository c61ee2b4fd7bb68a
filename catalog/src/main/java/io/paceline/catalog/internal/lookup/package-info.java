/**
 * Implements {@link io.paceline.catalog.ServiceCatalog}, including watches and on-demand loading.
 * Not public API.
 */
@NullMarked
package io.paceline.catalog.internal.lookup;

import org.jspecify.annotations.NullMarked;
