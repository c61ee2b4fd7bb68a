/**
 * What a node shows of its cluster and exchanges with it: members, events, queries, keys and the
 * shared catalog.
 */
@NullMarked
package io.paceline.gossip.cluster;

import org.jspecify.annotations.NullMarked;
