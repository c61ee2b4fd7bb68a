/**
 * The public gossip API: start a {@code GossipNode}, list members, and register and watch services.
 */
@NullMarked
package io.paceline.gossip;

import org.jspecify.annotations.NullMarked;
