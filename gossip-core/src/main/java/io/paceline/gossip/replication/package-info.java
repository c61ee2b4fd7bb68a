/**
 * The replicated service catalog: every member keeps a log of its own services, every other member
 * a copy of it. Broadcasts spread a change at once, digests repair what broadcasts missed. Like the
 * rest of the engine it has no clock, socket, thread or randomness of its own, and one thread owns
 * it.
 */
@NullMarked
package io.paceline.gossip.replication;

import org.jspecify.annotations.NullMarked;
