/**
 * Manages the data directory, which persists the epoch, registrations, peers and keys across
 * restarts.
 */
@NullMarked
package io.paceline.gossip.storage;

import org.jspecify.annotations.NullMarked;
