/**
 * The {@code GossipNode} implementation, which connects the engine thread to the application. Start
 * with {@link io.paceline.gossip.internal.node.DefaultGossipNode}. It also has the settings and
 * operations that only other Paceline modules use. Its helpers manage listeners, joins, the catalog
 * and the advertised address.
 */
@NullMarked
package io.paceline.gossip.internal.node;

import org.jspecify.annotations.NullMarked;
