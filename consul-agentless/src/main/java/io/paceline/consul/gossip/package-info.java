/** Connects Consul to a gossip node. The only package of this module that depends on gossip. */
@NullMarked
package io.paceline.consul.gossip;

import org.jspecify.annotations.NullMarked;
