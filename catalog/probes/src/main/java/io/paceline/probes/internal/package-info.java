/**
 * Runs network health checks on a single event loop. Start with {@link
 * io.paceline.probes.internal.NettyProber}. Not public API.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.probes.internal;

import org.jspecify.annotations.NullMarked;
