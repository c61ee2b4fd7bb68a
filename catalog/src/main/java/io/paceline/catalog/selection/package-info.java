/**
 * Client-side load balancing. {@link io.paceline.catalog.selection.Selector} computes the eligible
 * instances and their shares; a {@link io.paceline.catalog.selection.Strategy} picks one; {@link
 * io.paceline.catalog.selection.ServiceChooser} applies both to a catalog. The Java API, DNS and
 * HTTP use the same selector, so that all of them prefer the same instances.
 */
@NullMarked
package io.paceline.catalog.selection;

import org.jspecify.annotations.NullMarked;
