/** The agent as the endpoints see it: its node, its catalog and its datacenters. */
@NullMarked
package io.paceline.http.local;

import org.jspecify.annotations.NullMarked;
