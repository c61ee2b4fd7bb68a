/**
 * Marks dead peers' nodes critical in Consul and later removes them. {@code ReapStrategy} is the
 * decision table, so read it first. {@code DeadPeerReaper} finds the nodes and applies the table.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.consul.internal.reap;

import org.jspecify.annotations.NullMarked;
