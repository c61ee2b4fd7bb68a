/** Adapts a gossip node for the Consul integration. No other package here depends on gossip. */
@NullMarked
package io.paceline.consul.internal.gossip;

import org.jspecify.annotations.NullMarked;
