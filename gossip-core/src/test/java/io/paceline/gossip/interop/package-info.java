/**
 * Interop tests that run Paceline nodes in a cluster with old and new versions of the real {@code
 * serf} agent.
 */
@NullMarked
package io.paceline.gossip.interop;

import org.jspecify.annotations.NullMarked;
