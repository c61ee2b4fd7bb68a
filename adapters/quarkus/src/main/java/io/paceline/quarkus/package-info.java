/**
 * Registers a Quarkus application and resolves URLs like {@code stork://orders} from the catalog.
 * This adapter is {@linkplain io.paceline.catalog.Experimental experimental}.
 */
@NullMarked
package io.paceline.quarkus;

import org.jspecify.annotations.NullMarked;
