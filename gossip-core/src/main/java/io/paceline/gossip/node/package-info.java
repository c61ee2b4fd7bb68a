/**
 * The parts of a running node between the engine's thread and the application: listeners, joins,
 * queries, the catalog and the advertised address.
 */
@NullMarked
package io.paceline.gossip.node;

import org.jspecify.annotations.NullMarked;
