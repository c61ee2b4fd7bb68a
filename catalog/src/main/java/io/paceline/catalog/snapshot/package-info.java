/**
 * Builds and compares snapshots of a catalog, and recognizes the special records in them. Not API.
 */
@NullMarked
package io.paceline.catalog.snapshot;

import org.jspecify.annotations.NullMarked;
