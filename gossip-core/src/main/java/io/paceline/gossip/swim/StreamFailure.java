package io.paceline.gossip.swim;

/**
 * Why a request on a stream has failed.
 *
 * @param text a description for operators, which may quote the peer
 */
public record StreamFailure(CloseReason reason, String text) {}
