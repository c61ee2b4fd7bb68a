/** Estimates how much heap the model takes, and shares its equal parts to save memory. */
@NullMarked
package io.paceline.catalog.footprint;

import org.jspecify.annotations.NullMarked;
