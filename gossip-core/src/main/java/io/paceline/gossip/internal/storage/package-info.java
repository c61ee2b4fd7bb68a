/**
 * Manages the data directory, which persists the epoch, registrations, peers and keys across
 * restarts.
 */
@NullMarked
package io.paceline.gossip.internal.storage;

import org.jspecify.annotations.NullMarked;
