/** A view of the gossip cluster, used for syncing and reaping. */
@NullMarked
package io.paceline.consul.internal.cluster;

import org.jspecify.annotations.NullMarked;
