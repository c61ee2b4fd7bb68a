/** The data directory: the epoch, registrations, peers and keys that survive a restart. */
@NullMarked
package io.paceline.gossip.storage;

import org.jspecify.annotations.NullMarked;
