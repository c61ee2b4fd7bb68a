/**
 * Keeps the services of this process: stores them, publishes them, and runs their health checks.
 * Start with {@link io.paceline.catalog.registry.local.LocalRegistry}. Not API.
 */
@NullMarked
package io.paceline.catalog.registry.local;

import org.jspecify.annotations.NullMarked;
