/**
 * The replicated service catalog. Each member keeps a log of its own services, which all other
 * members replicate. Changes are broadcast immediately, and digest comparisons recover any that
 * were missed. Like the rest of the engine, the catalog has no clock, sockets, threads or random
 * source of its own, and is confined to one thread.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.gossip.internal.replication;

import org.jspecify.annotations.NullMarked;
