/** Gives the endpoints access to the local agent's node, catalog and datacenters. */
@NullMarked
package io.paceline.http.local;

import org.jspecify.annotations.NullMarked;
