package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;

/**
 * A received query that the application may respond to.
 *
 * @param number identifies the query when responding; unique within this node
 * @param name the query's name
 * @param payload the application's payload
 * @param source the originating member
 * @param deadlineNanos engine time at which the query times out
 */
public record ReceivedQuery(
    long number, String name, Bytes payload, String source, long deadlineNanos) {}
