/**
 * The types through which a node presents its cluster: members, events, queries, keys and metrics.
 */
@NullMarked
package io.paceline.gossip.cluster;

import org.jspecify.annotations.NullMarked;
