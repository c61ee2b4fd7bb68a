/** Metric declarations used by the node and the agent. */
@NullMarked
package io.paceline.gossip.metrics;

import org.jspecify.annotations.NullMarked;
