/**
 * The host that a node runs on: its IP addresses, blocks of addresses, and the data directory. Not
 * API.
 */
@NullMarked
package io.paceline.gossip.host;

import org.jspecify.annotations.NullMarked;
