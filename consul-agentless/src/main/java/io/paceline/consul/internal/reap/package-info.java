/** Marks dead peers' nodes critical in Consul and later removes them. */
@NullMarked
package io.paceline.consul.internal.reap;

import org.jspecify.annotations.NullMarked;
