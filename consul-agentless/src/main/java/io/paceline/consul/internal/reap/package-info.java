/**
 * Marks dead peers' nodes critical in Consul and later removes them.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.consul.internal.reap;

import org.jspecify.annotations.NullMarked;
