/**
 * Stores, publishes and health-checks this process's services. Start with {@link
 * io.paceline.catalog.internal.registry.LocalRegistry}. Not public API.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.catalog.internal.registry;

import org.jspecify.annotations.NullMarked;
