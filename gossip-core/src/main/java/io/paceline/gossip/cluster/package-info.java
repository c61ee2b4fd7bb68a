/** The public types that describe a cluster: members, events, keys and metrics. */
@NullMarked
package io.paceline.gossip.cluster;

import org.jspecify.annotations.NullMarked;
