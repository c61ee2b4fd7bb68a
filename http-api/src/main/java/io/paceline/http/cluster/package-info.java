/** The endpoints that need a gossip node: members, coordinates, keys and datacenters. */
@NullMarked
package io.paceline.http.cluster;

import org.jspecify.annotations.NullMarked;
