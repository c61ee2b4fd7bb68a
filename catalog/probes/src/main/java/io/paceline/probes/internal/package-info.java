/**
 * Runs network health checks on a single event loop. Start with {@link
 * io.paceline.probes.internal.NettyProber}. Not public API.
 */
@NullMarked
package io.paceline.probes.internal;

import org.jspecify.annotations.NullMarked;
