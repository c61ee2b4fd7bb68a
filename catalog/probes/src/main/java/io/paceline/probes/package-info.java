/**
 * Runs network health checks on a single event loop. Start with {@link
 * io.paceline.probes.NettyProber}. Not public API.
 */
@NullMarked
package io.paceline.probes;

import org.jspecify.annotations.NullMarked;
