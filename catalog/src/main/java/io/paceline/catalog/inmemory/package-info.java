/** A catalog without a cluster, for unit tests and for serving your own services by DNS. */
@NullMarked
package io.paceline.catalog.inmemory;

import org.jspecify.annotations.NullMarked;
