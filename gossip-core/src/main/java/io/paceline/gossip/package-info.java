/**
 * A member of a gossip cluster in this process: configure it with {@code GossipConfig} and start a
 * {@code GossipNode}.
 */
@NullMarked
package io.paceline.gossip;

import org.jspecify.annotations.NullMarked;
