/** A member of a gossip cluster in this process. Start with {@code GossipNode.builder}. */
@NullMarked
package io.paceline.gossip;

import org.jspecify.annotations.NullMarked;
