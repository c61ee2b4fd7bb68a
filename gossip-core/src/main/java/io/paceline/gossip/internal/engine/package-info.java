/**
 * The complete gossip engine, which combines SWIM, the Serf layer and the service catalog. It
 * performs no I/O itself, so the same engine runs on Netty and in the simulator.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.gossip.internal.engine;

import org.jspecify.annotations.NullMarked;
