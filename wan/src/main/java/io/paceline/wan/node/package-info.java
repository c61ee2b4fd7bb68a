/**
 * Connects a running node to the engine of links: what it exports, what it imports, and the
 * results.
 */
@NullMarked
package io.paceline.gossip.wan.node;

import org.jspecify.annotations.NullMarked;
