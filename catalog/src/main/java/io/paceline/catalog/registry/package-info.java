/**
 * The write side of a catalog. {@link io.paceline.catalog.registry.ServiceRegistry} registers this
 * process's services, and {@link io.paceline.catalog.registry.HealthCheck} defines their checks.
 * Checks run only on the node that owns the instance, and peers trust the results.
 */
@NullMarked
package io.paceline.catalog.registry;

import org.jspecify.annotations.NullMarked;
