/**
 * Describes the sources of check results, including network probes. The {@code probes} module runs
 * the probes. Not API.
 */
@NullMarked
package io.paceline.catalog.registry.probe;

import org.jspecify.annotations.NullMarked;
