/**
 * The Serf layer above SWIM, compatible with Serf agents: Lamport clocks, join and leave intents,
 * user events, queries, network coordinates. Like the SWIM layer it has no clock, socket, thread or
 * randomness of its own; one thread owns it.
 */
@NullMarked
package io.paceline.gossip.serf;

import org.jspecify.annotations.NullMarked;
