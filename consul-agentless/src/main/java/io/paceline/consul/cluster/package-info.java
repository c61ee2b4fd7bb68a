/** The view of the gossip cluster that the merge, the sync and the reaper need. */
@NullMarked
package io.paceline.consul.cluster;

import org.jspecify.annotations.NullMarked;
