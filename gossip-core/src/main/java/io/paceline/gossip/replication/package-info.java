/**
 * The replicated service catalog. Every member keeps a log of its own services, and every other
 * member keeps a copy of that log. Broadcasts spread a change immediately, and digests repair what
 * the broadcasts missed. Like the rest of the engine, the catalog has no clock, socket, thread or
 * randomness of its own, and is confined to one thread.
 */
@NullMarked
package io.paceline.gossip.replication;

import org.jspecify.annotations.NullMarked;
