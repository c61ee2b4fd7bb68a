/**
 * The network probes of health checks, on one event loop. Start with {@link
 * io.paceline.probes.NettyProber}. Not API.
 */
@NullMarked
package io.paceline.probes;

import org.jspecify.annotations.NullMarked;
