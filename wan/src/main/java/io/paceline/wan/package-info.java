/**
 * The settings and the state of the links between datacenters. The packages below implement the
 * links.
 */
@NullMarked
package io.paceline.gossip.wan;

import org.jspecify.annotations.NullMarked;
