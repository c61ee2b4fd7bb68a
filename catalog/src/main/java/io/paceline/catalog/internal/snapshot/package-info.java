/**
 * Utilities for building and comparing catalog snapshots and for identifying special records. Not
 * public API.
 */
@NullMarked
package io.paceline.catalog.internal.snapshot;

import org.jspecify.annotations.NullMarked;
