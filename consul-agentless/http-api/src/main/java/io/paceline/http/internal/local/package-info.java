/** Gives the endpoints access to the local agent's node, catalog and datacenters. */
@NullMarked
package io.paceline.http.internal.local;

import org.jspecify.annotations.NullMarked;
