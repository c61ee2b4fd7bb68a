/**
 * Runs a gossip cluster member inside this process. The entry point is {@code GossipNode.builder}.
 */
@NullMarked
package io.paceline.gossip;

import org.jspecify.annotations.NullMarked;
