/** Marks the nodes of dead peers critical in Consul, and removes them later. */
@NullMarked
package io.paceline.consul.reap;

import org.jspecify.annotations.NullMarked;
