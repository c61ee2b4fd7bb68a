/**
 * Connects a gossip node to the links between datacenters. Start with {@link io.paceline.wan.Wan}.
 * Not API.
 */
@NullMarked
package io.paceline.wan;

import org.jspecify.annotations.NullMarked;
