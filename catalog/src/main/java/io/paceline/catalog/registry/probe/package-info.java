/**
 * Where the results of a check come from, and what a network check asks of its target. These are
 * descriptions; the module {@code probes} runs them. Only the probe of a TCP port is here itself,
 * because a chooser needs it. Not API.
 */
@NullMarked
package io.paceline.catalog.registry.probe;

import org.jspecify.annotations.NullMarked;
