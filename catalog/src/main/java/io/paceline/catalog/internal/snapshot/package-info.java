/**
 * Utilities for building and comparing catalog snapshots and for identifying special records. Not
 * public API.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.catalog.internal.snapshot;

import org.jspecify.annotations.NullMarked;
