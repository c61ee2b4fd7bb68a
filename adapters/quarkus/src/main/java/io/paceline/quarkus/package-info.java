/**
 * Registers a Quarkus application and resolves URLs like {@code stork://orders} from the catalog.
 */
@NullMarked
package io.paceline.quarkus;

import org.jspecify.annotations.NullMarked;
