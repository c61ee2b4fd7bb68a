/**
 * A memberlist-compatible SWIM engine with the Lifeguard extensions. The engine performs no I/O and
 * has no clock, sockets, threads or random source of its own. Each engine is confined to one
 * thread.
 */
@NullMarked
package io.paceline.gossip.internal.swim;

import org.jspecify.annotations.NullMarked;
