/** Estimates the model's heap usage and deduplicates equal values to save memory. */
@NullMarked
package io.paceline.catalog.internal.footprint;

import org.jspecify.annotations.NullMarked;
