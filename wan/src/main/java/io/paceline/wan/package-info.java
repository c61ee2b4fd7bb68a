/**
 * Links a gossip node to other datacenters. Start with {@link io.paceline.wan.Wan}. Not part of the
 * public API.
 */
@NullMarked
package io.paceline.wan;

import org.jspecify.annotations.NullMarked;
