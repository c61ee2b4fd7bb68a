/** The endpoints that need a gossip node: members, coordinates, keys and datacenters. */
@NullMarked
package io.paceline.http.internal.cluster;

import org.jspecify.annotations.NullMarked;
