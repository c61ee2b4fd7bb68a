/**
 * The one implementation of {@link io.paceline.catalog.ServiceCatalog}, with its watches and its
 * wait for a first answer. Not API.
 */
@NullMarked
package io.paceline.catalog.front;

import org.jspecify.annotations.NullMarked;
