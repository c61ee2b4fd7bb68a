/** Builds and compares snapshots of a catalog. Not API. */
@NullMarked
package io.paceline.catalog.snapshot;

import org.jspecify.annotations.NullMarked;
