/**
 * The Serf layer on top of SWIM, compatible with Serf agents. It provides Lamport clocks, join and
 * leave intents, user events, queries and network coordinates. Like the SWIM layer, it has no
 * clock, sockets, threads or random source of its own, and is confined to one thread.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.gossip.internal.serf;

import org.jspecify.annotations.NullMarked;
