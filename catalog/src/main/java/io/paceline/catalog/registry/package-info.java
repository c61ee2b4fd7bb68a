/**
 * The write side of a catalog: {@link io.paceline.catalog.registry.ServiceRegistry} registers the
 * services of this process, and {@link io.paceline.catalog.registry.HealthCheck} defines their
 * checks. Only the owner checks its instances; peers trust its results.
 */
@NullMarked
package io.paceline.catalog.registry;

import org.jspecify.annotations.NullMarked;
