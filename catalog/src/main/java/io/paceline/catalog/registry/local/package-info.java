/**
 * Stores, publishes and health-checks this process's services. Start with {@link
 * io.paceline.catalog.registry.local.LocalRegistry}. Not public API.
 */
@NullMarked
package io.paceline.catalog.registry.local;

import org.jspecify.annotations.NullMarked;
