/** The gossip cluster, as far as the merge, the sync and the reaper need to know it. */
@NullMarked
package io.paceline.consul.cluster;

import org.jspecify.annotations.NullMarked;
