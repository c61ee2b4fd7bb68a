/**
 * Defines the sources of check results, including network probes. The probes themselves are run by
 * the {@code probes} module. Not public API.
 */
@NullMarked
package io.paceline.catalog.internal.probe;

import org.jspecify.annotations.NullMarked;
