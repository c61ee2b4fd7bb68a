/** Declarations of metrics, for the node and for the agent. */
@NullMarked
package io.paceline.gossip.metrics;

import org.jspecify.annotations.NullMarked;
