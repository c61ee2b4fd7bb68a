/** Metric declarations used by the node and the agent. */
@NullMarked
package io.paceline.gossip.internal.metrics;

import org.jspecify.annotations.NullMarked;
