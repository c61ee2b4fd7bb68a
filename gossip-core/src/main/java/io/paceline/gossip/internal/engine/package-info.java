/**
 * The complete gossip engine, which combines SWIM, the Serf layer and the service catalog. It
 * performs no I/O itself, so the same engine runs on Netty and in the simulator.
 */
@NullMarked
package io.paceline.gossip.internal.engine;

import org.jspecify.annotations.NullMarked;
