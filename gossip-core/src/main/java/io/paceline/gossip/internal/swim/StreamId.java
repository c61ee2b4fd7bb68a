package io.paceline.gossip.internal.swim;

/**
 * Identifies a stream between two peers for as long as it is open.
 *
 * @param outgoing whether this node opened the stream. The engine numbers outgoing streams, and the
 *     driver numbers incoming ones
 * @param number the stream's number, which is unique per direction within the lifetime of an engine
 */
public record StreamId(boolean outgoing, long number) {}
