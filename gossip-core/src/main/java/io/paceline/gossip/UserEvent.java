package io.paceline.gossip;

import io.paceline.service.Bytes;

/**
 * A custom event broadcast to all members (Serf: user event).
 *
 * @param lTime its Lamport time: a later event of the same sender has a higher one
 * @param name the event's name
 * @param payload application data
 * @param coalesce whether only the latest event with this name matters
 */
public record UserEvent(long lTime, String name, Bytes payload, boolean coalesce) {}
