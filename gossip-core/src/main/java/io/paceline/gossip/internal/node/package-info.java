/**
 * Node internals that connect the engine thread to the application. They manage listeners, joins,
 * queries, the catalog and the advertised address.
 */
@NullMarked
package io.paceline.gossip.internal.node;

import org.jspecify.annotations.NullMarked;
