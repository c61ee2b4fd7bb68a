/**
 * The {@code GossipNode} implementation, including internal settings and operations used by other
 * Paceline modules.
 */
@NullMarked
package io.paceline.gossip.internal.embedded;

import org.jspecify.annotations.NullMarked;
