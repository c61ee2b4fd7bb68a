/** The endpoints that need a gossip node: members, coordinates and keys. */
@NullMarked
package io.paceline.http.internal.cluster;

import org.jspecify.annotations.NullMarked;
