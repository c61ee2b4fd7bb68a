package io.paceline.gossip.internal.swim;

/**
 * Describes why a stream request failed.
 *
 * @param text a description for operators, which may include text from the peer
 */
public record StreamFailure(CloseReason reason, String text) {}
